"""Pays once, however often it is run with the same key file and idempotency key.

    TIME_RPC_URL=URL python3 pay.py KEY_FILE ADDRESS AMOUNT IDEMPOTENCY_KEY

It needs Python 3.15, the package `cryptography`, and a chain with rules version 4. It keeps no state.
"""

import hashlib
import http.client
import json
import os
import random
import re
import struct
import sys
import time
import unicodedata
import urllib.request

from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey

MAX_FEE_SATOSHI = 10_000_000
LIFETIME_MS = 120_000
TIMEOUT_S = 120
DIGITS = "123456789ABCDEFGHJKLMNPQRSTUVWXYZabcdefghijkmnopqrstuvwxyz"
# What JavaScript's trim() removes. Python's own set differs, and would give another payment id.
WHITE_SPACE = "\t\n\v\f\r \xa0\u1680\u2028\u2029\u202f\u205f\u3000\ufeff" + "".join(map(chr, range(0x2000, 0x200B)))
# After these errors, the loop asks again what became of the payment.
RETRY_CODES = {
    "RPC_BUSY", "MEMPOOL_FULL", "TX_KNOWN", "TX_PAYMENT_PENDING", "TX_PAYMENT_ID_USED",
    "TX_CONFLICT", "TX_INPUT_MISSING", "TX_EXPIRED",
}


class Failure(Exception):
    """An error that another attempt would not remove."""


class Retry(Exception):
    def __init__(self, message, after_ms=200):
        super().__init__(message)
        self.after_ms = after_ms


def sha256(data):
    return hashlib.sha256(data).digest()


def domain(name):
    return name.encode().ljust(16, b"\0")


def public_key(key):
    return key.public_key().public_bytes_raw()


def key_hash(key):
    return sha256(public_key(key))[:20]


def parse_key(text):
    fields = json.loads(text)
    key = Ed25519PrivateKey.from_private_bytes(bytes.fromhex(fields.get("seed", "")))
    if public_key(key).hex() != fields.get("publicKey"):
        raise Failure("the key file is damaged")
    return key


def encode_address(prefix, owner, reference=b""):
    content = owner + reference
    number = int.from_bytes(content + sha256(sha256(content))[:4], "big")
    width = 55 if reference else 33
    return prefix + "".join(DIGITS[number // 58**place % 58] for place in reversed(range(width)))


def decode_address(prefix, text):
    """Returns the key hash and the reference, which may be empty."""
    number = 0
    for digit in text[5:60]:
        number = 58 * number + DIGITS.find(digit)
    size = 40 if len(text) == 60 else 24
    content = (number % 256**size).to_bytes(size, "big")[:-4]
    owner, reference = content[:20], content[20:]
    if encode_address(prefix, owner, reference) != text or reference in (bytes(16), b"\xff" * 16):
        raise Failure(f"{text} is not an address of this network")
    return owner, reference


def parse_amount(text):
    match = re.fullmatch(r"([0-9]{1,11})(?:\.([0-9]{1,8}))?", text)
    if not match:
        raise Failure("the amount must be TIME with at most 8 decimals, such as 12.5")
    return int(match[1] + (match[2] or "").ljust(8, "0"))


def payment_id(payer, idempotency_key):
    name = unicodedata.normalize("NFC", idempotency_key.strip(WHITE_SPACE))
    if not re.fullmatch(r"[^\x00-\x1f\x7f-\x9f\ud800-\udfff\ufffd]{1,200}", name):
        raise Failure("the idempotency key must have 1 to 200 characters on one line")
    return sha256(domain("TIME/payment/1") + payer + name.encode())[:16]


def order_hash(lines):
    """Each line is (key hash, reference, satoshi)."""
    records = [owner + ref.ljust(16, b"\0") + struct.pack(">Q", value) for owner, ref, value in lines]
    return sha256(domain("TIME/order/1") + b"".join(sorted(records)))[:8]


def encode_body(inputs, outputs, payer, pay_id, expires_at_ms, fee, order):
    """Each input is (txid, index), and each output is (key hash, reference, satoshi)."""
    spent = b"".join(txid + struct.pack("<I", index) for txid, index in inputs)
    paid = b"".join(struct.pack("<Q", value) + owner for owner, _, value in outputs)
    references = b"".join(struct.pack("<H", n) + ref for n, (_, ref, _) in enumerate(outputs) if ref)
    end = 78 + len(spent) + len(paid)
    head = struct.pack("<HIIII", 2, 78, 78 + len(spent), end, end)
    terms = payer + pay_id + struct.pack("<QQ", expires_at_ms, fee) + order
    return head + terms + spent + paid + references


def sign(body, genesis_hash, keys):
    """The first key is the payer's."""
    message = domain("TIME/tx-sig/1") + genesis_hash + sha256(domain("TIME/tx/1") + body)
    witnesses = b"".join(b"\1" + public_key(key) + key.sign(message) for key in keys)
    return struct.pack("<II", 8, 8 + len(body)) + body + witnesses


def call(method, **params):
    body = json.dumps({"jsonrpc": "2.0", "id": 1, "method": method, "params": params}).encode()
    request = urllib.request.Request(os.environ["TIME_RPC_URL"], body, {"Content-Type": "application/json"})
    try:
        with urllib.request.urlopen(request, timeout=30) as response:
            reply = json.load(response)
    except (OSError, ValueError, http.client.HTTPException) as error:
        raise Retry(f"{method}: {error}", 1000) from error
    if "error" not in reply:
        return reply["result"]
    data = reply["error"].get("data", {})
    message = f"{data.get('code')}: {reply['error']['message']}"
    if data.get("code") in RETRY_CODES:
        raise Retry(message, data.get("retryAfterMs", 200))
    raise Failure(message)


def choose_coins(address, amount):
    """Returns the inputs, their fee, and what they hold beyond the amount and the fee."""
    coins = call("listunspent", address=address, limit=400)
    inputs, total = [], 0
    for coin in coins:
        if coin["spentByPending"]:
            continue
        inputs.append((bytes.fromhex(coin["txid"]), coin["vout"]))
        total += int(coin["satoshi"])
        if total < amount:
            continue
        fee = int(call("estimatefee", inputs=len(inputs), outputs=2)["fee"]["satoshi"])
        if total >= amount + fee:
            return inputs, fee, total - amount - fee
    if len(inputs) < len(coins):
        raise Retry("pending payments spend the coins")
    raise Failure(f"the coins of {address} do not cover the amount and the fee")


def submit(key, address, line, pay_id, chain):
    inputs, fee, change = choose_coins(address, line[2])
    outputs = [line, (key_hash(key), b"", change)]
    if change < max(1, int(call("getmempoolinfo")["dustSatoshi"])):
        outputs, fee = [line], fee + change
    if fee > MAX_FEE_SATOSHI:
        raise Failure(f"the fee of {fee} satoshi is too high")
    expires_at_ms = max(chain["timeMs"], int(time.time() * 1000)) + LIFETIME_MS
    body = encode_body(inputs, outputs, key_hash(key), pay_id, expires_at_ms, fee, order_hash([line]))
    call("sendrawtransaction", hex=sign(body, bytes.fromhex(chain["genesisHash"]), [key]).hex())


def step(key, receiver, amount, idempotency_key):
    """Submits the payment if the node does not know it. Returns it if it becomes final."""
    chain = call("getblockchaininfo")
    if not chain["caughtUp"]:
        raise Retry("the node is catching up", 1000)
    if chain["rulesVersion"] < 4:
        raise Failure("this chain must vote for rules version 4 first")
    prefix = "TIME1" if chain["chain"] == "main" else "TIME0"
    address, pay_id = encode_address(prefix, key_hash(key)), payment_id(key_hash(key), idempotency_key)
    line = (*decode_address(prefix, receiver), amount)

    def ask(timeout_ms):
        return call("getpayment", payer=address, paymentId=pay_id.hex(), timeoutMs=timeout_ms)

    if ask(0)["status"] == "unknown":
        try:
            submit(key, address, line, pay_id, chain)
        except Failure:
            # Another run may have spent the coins on this very payment meanwhile.
            if ask(0)["status"] == "unknown":
                raise
    payment = ask(10_000)
    if payment["status"] != "final":
        raise Retry(f"the payment is {payment['status']}")
    if payment.get("cancelled"):
        raise Failure("this payment was cancelled")
    if payment.get("orderHash") != order_hash([line]).hex():
        raise Failure(f"this idempotency key has paid another order, by {payment['txid']}")
    return payment


def pay(key, receiver, amount, idempotency_key):
    """Every attempt has the same payment id, and the ledger accepts only one of them."""
    deadline = time.monotonic() + TIMEOUT_S
    while True:
        try:
            return step(key, receiver, amount, idempotency_key)
        except Retry as retry:
            if time.monotonic() > deadline:
                raise Failure(f"no result yet ({retry}). Repeat with the same idempotency key") from retry
            time.sleep(retry.after_ms / 1000 * random.uniform(1, 2))


def main(key_file, receiver, amount, idempotency_key):
    with open(key_file, encoding="utf-8") as file:
        key = parse_key(file.read())
    payment = pay(key, receiver, parse_amount(amount), idempotency_key)
    print(json.dumps({name: payment[name] for name in ("status", "txid", "height")}))


if __name__ == "__main__":
    if len(sys.argv) != 5 or "TIME_RPC_URL" not in os.environ:
        sys.exit(__doc__)
    try:
        main(*sys.argv[1:])
    except (Failure, OSError, ValueError) as failure:
        sys.exit(f"error: {failure}")
