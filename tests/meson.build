cmocka = dependency('cmocka')
test_env = {'CMOCKA_MESSAGE_OUTPUT': 'TAP'}

foreach folder : ['unit', 'sim', 'purity', 'calls', 'bench', 'fuzz', 'chaos', 'extra_calls']
  subdir(folder)
endforeach
