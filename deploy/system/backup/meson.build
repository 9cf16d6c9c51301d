# Files for the machine that keeps the backups of HQ's database.
install_data('trib-backup', install_dir: get_option('bindir'), install_mode: 'rwxr-xr-x')
unit_dir = get_option('prefix') / 'lib/systemd/system'
foreach name : ['trib-backup.service', 'trib-backup-tend.service']
  configure_file(input: name + '.in', output: name, configuration: units, install_dir: unit_dir)
endforeach
install_data('trib-backup-tend.timer', install_dir: unit_dir)
