// A library for LD_PRELOAD that kills its process before call number KILL_AT, among the calls that change a file. It
// counts across all threads, so it includes LevelDB's writes. A write that it kills is torn: half of it is written.

#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <signal.h>
#include <stdarg.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdio_ext.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#define STREAM_BUFFER_BYTES 4096

static atomic_long calls;

static int is_last(void) {
  const char *at = getenv("KILL_AT");
  return at != NULL && ++calls == atol(at);
}

static void die(void) {
  kill(getpid(), SIGKILL);
  for (;;) pause();
}

/** Pipes and the event loop's descriptors do not count. */
static int is_file(int fd) {
  struct stat found;
  return fstat(fd, &found) == 0 && S_ISREG(found.st_mode);
}

#define NEXT(type, name, parameters) ((type(*) parameters)dlsym(RTLD_NEXT, #name))

#define COUNTED(type, name, parameters, arguments) \
  type name parameters {                           \
    if (is_last()) die();                          \
    return NEXT(type, name, parameters) arguments; \
  }

#define TORN(name, parameters, half, whole)     \
  ssize_t name parameters {                     \
    if (is_file(fd) && is_last()) {             \
      NEXT(ssize_t, name, parameters) half;     \
      die();                                    \
    }                                           \
    return NEXT(ssize_t, name, parameters) whole; \
  }

#define OPEN(name)                                                    \
  int name(const char *path, int flags, ...) {                        \
    va_list rest;                                                     \
    va_start(rest, flags);                                            \
    int mode = (flags & O_CREAT) ? va_arg(rest, int) : 0;             \
    va_end(rest);                                                     \
    if ((flags & (O_CREAT | O_TRUNC)) && is_last()) die();            \
    return NEXT(int, name, (const char *, int, ...))(path, flags, mode); \
  }

// LevelDB writes through stdio, whose own system calls cannot be intercepted.
#undef fwrite_unlocked

#define STREAM_OPEN(name)                                                \
  FILE *name(const char *path, const char *mode) {                       \
    if (mode[0] != 'r' && is_last()) die();                              \
    return NEXT(FILE *, name, (const char *, const char *))(path, mode); \
  }

#define STREAM_FLUSH(name)                                                 \
  int name(FILE *stream) {                                                 \
    size_t pending = stream == NULL ? 0 : __fpending(stream);              \
    if (pending > 0 && is_last()) {                                        \
      syscall(SYS_write, fileno(stream), stream->_IO_write_base, pending / 2); \
      die();                                                               \
    }                                                                      \
    return NEXT(int, name, (FILE *))(stream);                              \
  }

/** Only a write that fills the buffer reaches the file. */
#define STREAM_WRITE(name)                                                                  \
  size_t name(const void *bytes, size_t size, size_t count, FILE *stream) {                 \
    int is_killed = __fpending(stream) + size * count >= STREAM_BUFFER_BYTES && is_last();  \
    size_t written = NEXT(size_t, name, (const void *, size_t, size_t, FILE *))(            \
        bytes, size, is_killed ? count / 2 : count, stream);                                \
    if (is_killed) die();                                                                   \
    return written;                                                                         \
  }

STREAM_OPEN(fopen)
STREAM_OPEN(fopen64)
STREAM_WRITE(fwrite)
STREAM_WRITE(fwrite_unlocked)
STREAM_FLUSH(fflush)
STREAM_FLUSH(fflush_unlocked)
STREAM_FLUSH(fclose)
OPEN(open)
OPEN(open64)
TORN(write, (int fd, const void *bytes, size_t size), (fd, bytes, size / 2), (fd, bytes, size))
TORN(pwrite64, (int fd, const void *bytes, size_t size, off64_t at), (fd, bytes, size / 2, at), (fd, bytes, size, at))
COUNTED(int, fsync, (int fd), (fd))
COUNTED(int, fdatasync, (int fd), (fd))
COUNTED(int, ftruncate64, (int fd, off64_t size), (fd, size))
COUNTED(int, fchmod, (int fd, mode_t mode), (fd, mode))
COUNTED(int, chmod, (const char *path, mode_t mode), (path, mode))
COUNTED(int, mkdir, (const char *path, mode_t mode), (path, mode))
COUNTED(int, rename, (const char *from, const char *to), (from, to))
COUNTED(int, symlink, (const char *from, const char *to), (from, to))
COUNTED(int, remove, (const char *path), (path))
COUNTED(int, rmdir, (const char *path), (path))
COUNTED(int, unlink, (const char *path), (path))
COUNTED(int, unlinkat, (int directory, const char *path, int flags), (directory, path, flags))
