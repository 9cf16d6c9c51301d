counter_pages = custom_target('counter', input: ['index.html', 'enroll.html', 'display.html'],
  output: ['index.html', 'enroll.html', 'display.html', 'assets'], depfile: 'pages.d',
  command: [bundle, '@INPUT@'],
  install: true, install_dir: get_option('datadir') / 'tributary' / 'counter')
