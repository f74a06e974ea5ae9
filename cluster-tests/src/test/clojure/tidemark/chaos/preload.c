/* Preloaded into a node. CHAOS_SWITCHES names a file of 64-bit numbers that tidemark.chaos.preload changes while the node runs.
 * The file is mapped, so the switches also work in a process that has no descriptor left. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

enum { SYNCS_WORK, SYNCS_DO_NOTHING, SYNCS_FAIL };

struct switches {
    int64_t syncs;
    int64_t sync_delay_millis;
    int64_t clock_offset_seconds;
};

static const struct switches none;
static const volatile struct switches *switches = &none;

__attribute__((constructor)) static void map_switches(void) {
    const char *name = getenv("CHAOS_SWITCHES");
    int file = name == NULL ? -1 : open(name, O_RDONLY | O_CLOEXEC);
    void *mapped = mmap(NULL, sizeof none, PROT_READ, MAP_SHARED, file, 0);
    if (mapped == MAP_FAILED) {
        abort();
    }
    close(file);
    switches = mapped;
}

static int sync_with(long call, int fd) {
    int64_t millis = switches->sync_delay_millis;
    struct timespec delay = {millis / 1000, millis % 1000 * 1000000};
    while (millis > 0 && nanosleep(&delay, &delay) != 0 && errno == EINTR) {
    }
    switch (switches->syncs) {
    case SYNCS_DO_NOTHING:
        return 0;
    case SYNCS_FAIL:
        errno = EIO;
        return -1;
    default:
        return (int)syscall(call, fd);
    }
}

int fdatasync(int fd) {
    return sync_with(SYS_fdatasync, fd);
}

int fsync(int fd) {
    return sync_with(SYS_fsync, fd);
}

/* The JVM's wall clock. gettimeofday stays true: RocksDB computes deadlines from it that the kernel compares with its own clock. */
int clock_gettime(clockid_t clock, struct timespec *now) {
    static int (*real)(clockid_t, struct timespec *);
    if (real == NULL) {
        real = dlsym(RTLD_NEXT, "clock_gettime");
    }
    int result = real(clock, now);
    if (result == 0 && clock == CLOCK_REALTIME) {
        now->tv_sec += switches->clock_offset_seconds;
    }
    return result;
}
