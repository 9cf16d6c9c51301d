test_env = {'CMOCKA_MESSAGE_OUTPUT': 'TAP'}

foreach room : ['unit', 'sim', 'purity', 'calls', 'bench', 'fuzz', 'chaos']
  subdir(room)
endforeach
