-- schema: 12d0a73dd2df217a4bcf65d4b16f0dd8002302a4523f640d5837761f99735d2a
-- From here on, functions and views are defined in schema/. This migration changes none of them.

-- An older tribctl would record this and later migrations without applying schema/.
DO $$
BEGIN
	IF current_setting('trib.knows_schema', true) IS DISTINCT FROM 'on' THEN
		RAISE EXCEPTION 'this tribctl is older than these migrations; install the newer version';
	END IF;
END
$$;
