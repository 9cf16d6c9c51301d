/* Defines named fault points, at which a test can kill the process to simulate a crash.
 *
 * With `TRIB_FAULT=name:N` in its environment, the process gets SIGKILL when it passes the point
 * `name` for the Nth time (N counts from 1). Without `-Dfault_points=true`, the points compile to
 * nothing.
 */
#ifndef TRIB_IO_FAULT_H
#define TRIB_IO_FAULT_H

#ifdef TRIB_FAULT_POINTS
#define FAULT_POINT(name) fault_point(name)
#else
#define FAULT_POINT(name) ((void)0)
#endif

/* Pass the point `name` ("store.before_commit"). Call FAULT_POINT instead, from one thread only. */
void fault_point(const char *name);

#endif
