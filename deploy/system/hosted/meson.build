# The program that runs hosted stores on HQ's machine, what starts it, and the units of their agents.
trib_hosted = files('trib-hosted')
install_data(trib_hosted, install_dir: get_option('sbindir'), install_mode: 'rwxr-xr-x')
hosted_units = configuration_data({'sbindir': get_option('prefix') / get_option('sbindir')})
hosted_units.merge_from(units)
foreach name : ['trib-hosted', 'trib-hosted@']
  configure_file(input: name + '.service.in', output: name + '.service', configuration: hosted_units,
    install_dir: unit_dir)
endforeach
install_data('trib-hosted.timer', 'trib-hosted.path', 'trib-hosted@.socket', install_dir: unit_dir)
