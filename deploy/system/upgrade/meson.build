# The root program that upgrades a host's packages, and the timer that runs it.
trib_upgrade = files('trib-upgrade')
install_data(trib_upgrade, install_dir: get_option('sbindir'), install_mode: 'rwxr-xr-x')
configure_file(input: 'trib-upgrade.service.in', output: 'trib-upgrade.service',
  configuration: {'sbindir': get_option('prefix') / get_option('sbindir')}, install_dir: unit_dir)
install_data('trib-upgrade.timer', install_dir: unit_dir)
