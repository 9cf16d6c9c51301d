# The child process in which HQ and trib-crm parse files. Only this library is compiled with libseccomp's flags.
common_sandbox = declare_dependency(link_with: static_library('tribsandbox',
  'confinement.c',
  'sandbox.c',
  dependencies: [common_io, dependency('libseccomp')]))
