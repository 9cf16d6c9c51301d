# The chaos tests preload this library into daemons, to simulate a slow disk or a power failure.
shared_module('disk', 'disk.c', include_directories: root_inc, name_prefix: '')
# The tests of the sandbox load this library in place of a parser's.
shared_module('hostile', 'hostile.c', name_prefix: '')
