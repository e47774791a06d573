"""Random scalars, biased towards values that JSON or a union could confuse."""
import math
import struct

TEXTS = ["", "A", "B", "NaN", "null", "12.50", "01", "12,50", "Köln", "2026-01-15", "10:00", "9007199254740993",
         "123e4567-e89b-12d3-a456-426614174000", "\ufeff😀 \u202e", '"\\\n\0']
KEYS = ["a", "b", "string", "int", "null", "map", "bytes", "hex", "value", "2", "1", "__proto__", ""]
FLOATS = [0.0, -0.0, 5.0, 19.99, 1e11, 1e20, 2.0**53, 1e-45, 3.4028234663852886e38, math.inf, -math.inf, math.nan]


def integer(rng, bits, signed=True):
    low = -(2 ** (bits - 1)) if signed else 0
    high = low + 2**bits - 1
    return rng.choice([0, 5, low, high, rng.randint(low, high), rng.randint(low, high) >> rng.randrange(bits)])


def floating(rng, code):
    """`code` is the struct format: f or d."""
    value = struct.unpack(code, rng.randbytes(struct.calcsize(code)))[0]
    return rng.choice(FLOATS) if rng.random() < 0.5 or math.isnan(value) else value


def binary(rng):
    return rng.choice([rng.choice(TEXTS).encode(), rng.randbytes(rng.randrange(6))])
