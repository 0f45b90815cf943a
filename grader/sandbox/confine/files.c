/* files.c: restricts file access with Landlock.
 *
 * The C library has no wrappers for the Landlock system calls. The installed
 * headers may be older than the kernel, and conda's predate Landlock, so the
 * structures and flags of its ABI are defined here. */
#include "confine.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

/* struct landlock_ruleset_attr as of version 6. */
struct ruleset {
    uint64_t files;
    uint64_t network;
    uint64_t scoped;
};

/* struct landlock_path_beneath_attr. */
struct path_beneath {
    uint64_t allowed_access;
    int32_t parent_fd;
} __attribute__((packed));

enum { CREATE_RULESET_VERSION = 1, RULE_PATH_BENEATH = 1 };

#define ACCESS_EXECUTE (UINT64_C(1) << 0)
#define ACCESS_WRITE_FILE (UINT64_C(1) << 1)
#define ACCESS_READ_FILE (UINT64_C(1) << 2)
#define ACCESS_READ_DIR (UINT64_C(1) << 3)
#define ACCESS_REMOVE_DIR (UINT64_C(1) << 4)
#define ACCESS_REMOVE_FILE (UINT64_C(1) << 5)
#define ACCESS_MAKE_DIR (UINT64_C(1) << 7)
#define ACCESS_MAKE_REG (UINT64_C(1) << 8)
#define ACCESS_MAKE_SYM (UINT64_C(1) << 12)
#define ACCESS_REFER (UINT64_C(1) << 13)     /* since version 2 */
#define ACCESS_TRUNCATE (UINT64_C(1) << 14)  /* since version 3 */
#define ACCESS_IOCTL_DEV (UINT64_C(1) << 15) /* since version 5 */
#define NETWORK_ALL UINT64_C(3)              /* bind, connect; version 4 */
#define SCOPED_ALL UINT64_C(3) /* abstract sockets, signals; version 6 */

#define ACCESS_READ (ACCESS_EXECUTE | ACCESS_READ_FILE | ACCESS_READ_DIR)
/* Creating devices, sockets and pipes is never allowed. */
#define ACCESS_WRITE                                                           \
    (ACCESS_WRITE_FILE | ACCESS_REMOVE_DIR | ACCESS_REMOVE_FILE |              \
     ACCESS_MAKE_DIR | ACCESS_MAKE_REG | ACCESS_MAKE_SYM | ACCESS_TRUNCATE)
/* The rights that are valid in a rule for a file rather than a directory. */
#define ACCESS_OF_FILE                                                         \
    (ACCESS_EXECUTE | ACCESS_READ_FILE | ACCESS_WRITE_FILE | ACCESS_TRUNCATE)

int landlock_version(void)
{
    long version =
        syscall(CALL_LANDLOCK_CREATE_RULESET, NULL, 0, CREATE_RULESET_VERSION);
    return version < 0 ? 0 : (int)version;
}

/* Returns all access rights that this ABI version supports, so that any access
 * without a matching rule is denied. Stores the structure's size in `size`. */
static struct ruleset supported_rights(int version, size_t *size)
{
    struct ruleset set = {.files = (UINT64_C(1) << 13) - 1};
    if (version >= 2)
        set.files |= ACCESS_REFER;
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
    struct path_beneath attr = {.allowed_access = access & supported,
                                .parent_fd = fd};
    if (syscall(CALL_LANDLOCK_ADD_RULE, ruleset, RULE_PATH_BENEATH, &attr, 0) <
        0)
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
    long ruleset = syscall(CALL_LANDLOCK_CREATE_RULESET, &set, size, 0);
    if (ruleset < 0)
        fatal_error(errno, "cannot create a Landlock ruleset");
    for (size_t i = 0; i < count; i++)
        allow((int)ruleset, &rules[i], set.files);
    if (syscall(CALL_LANDLOCK_RESTRICT_SELF, (int)ruleset, 0) < 0)
        fatal_error(errno, "cannot restrict file access");
    close((int)ruleset);
}
