"""Hashes, encrypts and decrypts card numbers as common/core/card_seal.h describes it. `key` is the account key."""

import ctypes
import ctypes.util
import functools
import hashlib

HASH_BYTES = TAG_BYTES = 16


@functools.cache
def _sodium():
    return ctypes.CDLL(ctypes.util.find_library("sodium") or "libsodium.so.23")


def _subkey(key):
    return hashlib.blake2b(digest_size=32, key=key, salt=b"\1", person=b"tribcard").digest()


def hash_of(key, number):
    return hashlib.blake2b(number.encode(), digest_size=HASH_BYTES, key=key).digest()


def fields(key, number):
    """What an AccountOpened has in place of the number."""
    card, text = hash_of(key, number), number.encode()
    cipher = ctypes.create_string_buffer(len(text) + TAG_BYTES)
    _sodium().crypto_aead_xchacha20poly1305_ietf_encrypt(
        cipher, None, text, ctypes.c_ulonglong(len(text)), None, ctypes.c_ulonglong(0), None, card + bytes(8),
        _subkey(key))
    hidden = len(text) - (4 if len(text) > 8 else len(text) // 3)
    return {"card_sealed": card + cipher.raw, "card_masked": "*" * hidden + text[hidden:].decode()}


def unseal(key, sealed):
    card, cipher = sealed[:HASH_BYTES], sealed[HASH_BYTES:]
    text = ctypes.create_string_buffer(len(cipher) - TAG_BYTES)
    if _sodium().crypto_aead_xchacha20poly1305_ietf_decrypt(
            text, None, None, cipher, ctypes.c_ulonglong(len(cipher)), None, ctypes.c_ulonglong(0), card + bytes(8),
            _subkey(key)):
        raise ValueError("the number was altered, or sealed with another key")
    return text.raw.decode()
