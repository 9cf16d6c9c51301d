-- Reading protobuf messages in SQL. The journal keeps each entry as the bytes that were signed, and only some fields
-- have a column. proto/entry.proto has the field numbers.
--
-- A message is a sequence of fields. Each field begins with a key, which is its number * 8 + its wire type. The wire
-- types are 0 (a varint), 1 (eight bytes), 2 (a length, and so many bytes) and 5 (four bytes). A varint has seven bits
-- in each byte, the lowest first; a byte above 127 means that another one follows.
--
-- These functions expect messages that trib-hq has verified. A truncated message may raise an error.

-- Returns the bytes of the last field with the number `wanted`, or null if there is none. trib.number_of() decodes the
-- result if the field is a varint.
CREATE OR REPLACE FUNCTION trib.field_of(message bytea, wanted integer)
RETURNS bytea
LANGUAGE plpgsql IMMUTABLE STRICT AS $$
DECLARE
	at integer := 0;
	from_at integer;
	numbers bigint[];
	found bytea;
BEGIN
	WHILE at < length(message) LOOP
		numbers := '{}';
		LOOP
			-- Read the key, then the varint or the length if the wire type has one.
			from_at := at;
			numbers := numbers || 0::bigint;
			LOOP
				numbers[cardinality(numbers)] := numbers[cardinality(numbers)]
					| ((get_byte(message, at) & 127)::bigint << (7 * (at - from_at)));
				at := at + 1;
				EXIT WHEN get_byte(message, at - 1) < 128;
			END LOOP;
			EXIT WHEN cardinality(numbers) = 2 OR numbers[1] & 7 IN (1, 5);
		END LOOP;
		CASE numbers[1] & 7
		WHEN 0 THEN
			-- The bytes from from_at to at are the varint itself.
			NULL;
		WHEN 1 THEN
			from_at := at;
			at := at + 8;
		WHEN 5 THEN
			from_at := at;
			at := at + 4;
		ELSE
			from_at := at;
			at := at + numbers[2]::integer;
		END CASE;
		IF numbers[1] >> 3 = wanted THEN
			found := substring(message FROM from_at + 1 FOR at - from_at);
		END IF;
	END LOOP;
	RETURN found;
END
$$;

-- Returns the value of a varint.
CREATE OR REPLACE FUNCTION trib.number_of(field bytea) RETURNS bigint LANGUAGE plpgsql IMMUTABLE STRICT AS $$
DECLARE
	number bigint;
BEGIN
	FOR i IN 0 .. length(field) - 1 LOOP
		number := coalesce(number, 0) | ((get_byte(field, i) & 127)::bigint << (7 * i));
	END LOOP;
	RETURN number;
END
$$;

-- Returns a row for each field, in order. A varint has its value in `number`, and any other field has its contents in
-- `bytes`.
CREATE OR REPLACE FUNCTION trib.all_fields(message bytea)
RETURNS TABLE (field integer, number bigint, bytes bytea)
LANGUAGE plpgsql IMMUTABLE STRICT ROWS 10 AS $$
DECLARE
	at integer := 0;
	key integer;
	b integer;
	shift integer;
BEGIN
	WHILE at < length(message) LOOP
		IF key % 8 IN (1, 5) THEN
			number := CASE key % 8 WHEN 1 THEN 8 ELSE 4 END;
		ELSE
			b := get_byte(message, at);
			number := b & 127;
			at := at + 1;
			shift := 0;
			WHILE b > 127 LOOP
				b := get_byte(message, at);
				shift := shift + 7;
				number := number | ((b & 127)::bigint << shift);
				at := at + 1;
			END LOOP;
		END IF;
		IF key IS NULL THEN
			field := number >> 3;
			key := number & 7;
			CONTINUE;
		ELSIF key = 0 THEN
			bytes := NULL;
		ELSE
			bytes := substr(message, at + 1, number::integer);
			at := at + number;
		END IF;
		RETURN NEXT;
		key := NULL;
	END LOOP;
END
$$;

-- Returns bytes as text. Names of orders and payments are ASCII; other bytes are escaped, so that they cannot make a
-- report fail.
CREATE OR REPLACE FUNCTION trib.ascii_of(bytes bytea) RETURNS text LANGUAGE sql IMMUTABLE
	RETURN replace(encode(bytes, 'escape'), '\\', '\');

-- Returns each value of a repeated field whose values are messages.
CREATE OR REPLACE FUNCTION trib.fields_of(message bytea, wanted integer)
RETURNS SETOF bytea
LANGUAGE sql IMMUTABLE AS $$
	SELECT bytes FROM trib.all_fields(message) WHERE field = wanted
$$;

-- Returns the value of a varint field, or 0 if the field is absent.
CREATE OR REPLACE FUNCTION trib.int_of(message bytea, wanted integer) RETURNS bigint LANGUAGE sql IMMUTABLE
	RETURN coalesce(trib.number_of(trib.field_of(message, wanted)), 0);

-- Returns the value of a sint64 field, which is in zigzag form, or 0 if the field is absent.
CREATE OR REPLACE FUNCTION trib.sint_of(message bytea, wanted integer) RETURNS bigint LANGUAGE plpgsql IMMUTABLE AS $$
DECLARE
	n bigint := trib.int_of(message, wanted);
BEGIN
	RETURN ((n >> 1) & 9223372036854775807) # -(n & 1);
END
$$;
