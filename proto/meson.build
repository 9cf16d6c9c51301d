protoc_c = find_program('protoc-c')

proto_targets = []
foreach p : ['entry', 'down', 'wire', 'member']
  proto_targets += custom_target(p + '_pb_c',
    input: p + '.proto',
    output: [p + '.pb-c.c', p + '.pb-c.h'],
    command: [protoc_c, '--proto_path=@CURRENT_SOURCE_DIR@', '--c_out=@OUTDIR@', '@INPUT@'])
endforeach

proto_lib = static_library('tribproto', proto_targets,
  dependencies: protobuf_c,
  c_args: ['-Wno-conversion', '-Wno-sign-conversion', '-Wno-pedantic'])
proto_headers = []
foreach t : proto_targets
  proto_headers += t[1]
endforeach
proto = declare_dependency(link_with: proto_lib, dependencies: protobuf_c,
  sources: proto_headers, include_directories: include_directories('.', is_system: true))
