install_data('index.html', install_dir: get_option('datadir') / 'tributary' / 'counter')
