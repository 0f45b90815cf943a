/* files.c: restricts file access with Landlock.
 *
 * The C library has no wrappers for the Landlock system calls. Debian 12's
 * headers are older than many of the kernels that this program runs on, so the
 * structures and flags of later ABI versions are defined here. */
#include "confine.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/landlock.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

/* struct landlock_ruleset_attr as of version 6. */
struct ruleset {
    uint64_t files;
    uint64_t network;
    uint64_t scoped;
};

#define ACCESS_TRUNCATE (UINT64_C(1) << 14)  /* since version 3 */
#define ACCESS_IOCTL_DEV (UINT64_C(1) << 15) /* since version 5 */
#define NETWORK_ALL UINT64_C(3)              /* bind, connect; version 4 */
#define SCOPED_ALL UINT64_C(3) /* abstract sockets, signals; version 6 */

#define ACCESS_READ                                                            \
    (LANDLOCK_ACCESS_FS_EXECUTE | LANDLOCK_ACCESS_FS_READ_FILE |               \
     LANDLOCK_ACCESS_FS_READ_DIR)
/* Creating devices, sockets and pipes is never allowed. */
#define ACCESS_WRITE                                                           \
    (LANDLOCK_ACCESS_FS_WRITE_FILE | LANDLOCK_ACCESS_FS_REMOVE_DIR |           \
     LANDLOCK_ACCESS_FS_REMOVE_FILE | LANDLOCK_ACCESS_FS_MAKE_DIR |            \
     LANDLOCK_ACCESS_FS_MAKE_REG | LANDLOCK_ACCESS_FS_MAKE_SYM |               \
     ACCESS_TRUNCATE)
/* The rights that are valid in a rule for a file rather than a directory. */
#define ACCESS_OF_FILE                                                         \
    (LANDLOCK_ACCESS_FS_EXECUTE | LANDLOCK_ACCESS_FS_READ_FILE |               \
     LANDLOCK_ACCESS_FS_WRITE_FILE | ACCESS_TRUNCATE)

int landlock_version(void)
{
    long version = syscall(SYS_landlock_create_ruleset, NULL, 0,
                           LANDLOCK_CREATE_RULESET_VERSION);
    return version < 0 ? 0 : (int)version;
}

/* Returns all access rights that this ABI version supports, so that any access
 * without a matching rule is denied. Stores the structure's size in `size`. */
static struct ruleset supported_rights(int version, size_t *size)
{
    struct ruleset set = {.files = (UINT64_C(1) << 13) - 1};
    if (version >= 2)
        set.files |= LANDLOCK_ACCESS_FS_REFER;
    if (version >= 3)
        set.files |= ACCESS_TRUNCATE;
    if (version >= 5)
        set.files |= ACCESS_IOCTL_DEV;
    *size = sizeof set.files;
    if (version >= 4) {
        set.network = NETWORK_ALL;
        *size = sizeof set.files + sizeof set.network;
    }
    if (version >= 6) {
        set.scoped = SCOPED_ALL;
        *size = sizeof set;
    }
    return set;
}

static void allow(int ruleset, const struct path_rule *rule, uint64_t supported)
{
    int fd = open(rule->path, O_PATH | O_CLOEXEC);
    if (fd < 0 && errno == ENOENT && !rule->writable)
        return; /* for example /usr/lib32, which few machines have */
    if (fd < 0)
        fatal_error(errno, "cannot open %s to allow access to it", rule->path);
    struct stat status;
    if (fstat(fd, &status) < 0)
        fatal_error(errno, "cannot stat %s", rule->path);
    uint64_t access = ACCESS_READ | (rule->writable ? ACCESS_WRITE : 0);
    if (!S_ISDIR(status.st_mode))
        access &= ACCESS_OF_FILE;
    struct landlock_path_beneath_attr attr = {
        .allowed_access = access & supported, .parent_fd = fd};
    if (syscall(SYS_landlock_add_rule, ruleset, LANDLOCK_RULE_PATH_BENEATH,
                &attr, 0) < 0)
        fatal_error(errno, "cannot allow access to %s", rule->path);
    close(fd);
}

void restrict_files(const struct path_rule *rules, size_t count)
{
    int version = landlock_version();
    if (version == 0)
        return; /* the grader has already detected and reported this */
    size_t size = 0;
    struct ruleset set = supported_rights(version, &size);
    long ruleset = syscall(SYS_landlock_create_ruleset, &set, size, 0);
    if (ruleset < 0)
        fatal_error(errno, "cannot create a Landlock ruleset");
    for (size_t i = 0; i < count; i++)
        allow((int)ruleset, &rules[i], set.files);
    if (syscall(SYS_landlock_restrict_self, (int)ruleset, 0) < 0)
        fatal_error(errno, "cannot restrict file access");
    close((int)ruleset);
}
