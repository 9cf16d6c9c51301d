/* `trib-hq setup`: sets up a new chain on this machine. docs/internals/operation/setup.md has the design. */
#ifndef TRIB_HQ_SETUP_H
#define TRIB_HQ_SETUP_H

/* Run the command, whose name is argv[1]. Returns the exit status. */
int setup_main(int argc, char **argv);

#endif
