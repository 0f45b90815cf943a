/* fork_server.h: the process that hosts are forked from.
 *
 * Starting a process in a sandbox and under AddressSanitizer takes much longer
 * than most tests. The judge therefore starts a single fork server, which never
 * calls the student's functions. Each host is a fork of the server in its
 * initial state, and hosts share no writable memory.
 *
 * The judge and the server communicate over a SOCK_SEQPACKET socket pair, with
 * one request per packet. Each reply is a 4-byte int, and replies are sent in
 * the order of the requests:
 *
 *     'F' + four descriptors   Forks a host that uses the descriptors for its
 *                              calls, replies, stdout and stderr. Returns the
 *                              host's PID in the server's namespace, or a
 *                              negative errno.
 *     'W' + a PID              Waits for that host to exit. Returns its
 *                              waitpid status, or -ECHILD. */
#ifndef HOST_FORK_SERVER_H
#define HOST_FORK_SERVER_H

/* The descriptors on which a host reads calls and writes replies. */
enum { HOST_CALLS = 3, HOST_REPLIES = 4 };

/* Serves requests on the socket `control`. The function returns only in the
 * forked hosts, where descriptors 0 to 4 are open and all others are closed.
 * When the judge closes the socket, the server exits and all its hosts are
 * killed. */
void fork_server_run(int control);

#endif
