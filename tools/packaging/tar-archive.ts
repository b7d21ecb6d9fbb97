// A .tar.gz that depends only on the names, contents and executable bits of its files. GNU tar and the tar of macOS
// share no options for that.

import { readdirSync } from "node:fs";
import { buffer } from "node:stream/consumers";
import { create } from "tar";

/** The files of `folder`, at the top level of the archive. */
export async function tarArchive(folder: string): Promise<Buffer> {
  const archive = create(
    {
      cwd: folder,
      gzip: true,
      portable: true,
      // GNU tar warns about a time of zero.
      mtime: new Date("2000-01-01"),
      onWriteEntry: (entry) => {
        entry.mode = ((entry.mode ?? 0) & 0o100) === 0 ? 0o644 : 0o755;
      },
    },
    readdirSync(folder).toSorted(),
  );
  return await buffer(archive);
}
