subdir('common')
subdir('store')
subdir('relay')
subdir('hq')
