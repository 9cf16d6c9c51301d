# The chaos tests preload this library into daemons, to simulate a slow disk or a power failure.
shared_module('disk', 'disk.c', include_directories: root_inc, name_prefix: '')
