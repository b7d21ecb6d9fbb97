// The results of `timed backup store-keys` and `fetch-keys` (docs/reference/bucket-backups.md#keys-in-a-bucket).

import * as z from "zod";

/** As much as a ConfigMap holds. */
export const MAX_KEYS_FILE_BYTES = 1024 * 1024;
/** Below the folder `keys/`: the series, the time of the upload, and the start of the file's SHA-256. */
export const KEYS_FILE_NAME = /^[a-z0-9][a-z0-9-]{0,62}\/\d{8}T\d{6}Z-[0-9a-f]{32}\.age$/;

const Name = z.string().regex(KEYS_FILE_NAME);

export const KeysStored = z.object({
  name: Name,
  sizeBytes: z.int(),
  /** The error's code, if a file of --replaces is still there. */
  deletionFailure: z.string().optional(),
});
export type KeysStored = z.infer<typeof KeysStored>;

/** Nothing in it is verified. */
export const KeysFetched = z.object({
  /** In the order of their names. A file has no content if it is too large, or if `refusal` has the store's reason. */
  files: z.array(
    z.object({ name: Name, base64: z.base64().optional(), refusal: z.string().optional() }),
  ),
  /** Set if more files follow: the value for --after. */
  next: Name.optional(),
});
export type KeysFetched = z.infer<typeof KeysFetched>;
