-- name: guess(caller, account)
-- columns: result, refusal, pin_sealed, stamp
SELECT result, refusal, pin_sealed, stamp FROM trib.guess_for_pass(@caller, @account)

-- name: uncount_right_pin(caller, account)
SELECT trib.uncount_page_guess(@caller, @account)

-- name: code_facts(account)
-- columns: stamp, account_type, tagged_holder
SELECT stamp, account_type, tagged_holder FROM trib.code_facts(@account)

-- name: authorize(account, key, node, incarnation, order_no, amount, pass_limit, stamp)
SELECT json_build_object('result', trib.authorize_order(
	@account, @key, trib.holder_of(@node, @incarnation), @order_no, @amount, @pass_limit, decode(@stamp, 'hex')
))
