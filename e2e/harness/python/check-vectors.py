"""Reproduces the test vectors with the functions of pay.py, and prints how many it has checked of each kind.

Phrases and version 1, which the payer does not need, are written here from the reference.
"""

import hashlib
import hmac
import json
import struct
import sys

import pay

unhex = bytes.fromhex
key_of = pay.Ed25519PrivateKey.from_private_bytes


def address(vector):
    owner, reference = pay.sha256(unhex(vector["publicKey"]))[:20], unhex(vector.get("reference", ""))
    assert pay.decode_address("TIME0", vector["testnet"]) == (owner, reference)
    assert (vector["testnet"][5] == "1") == ("padding" in vector["name"])
    testnet, mainnet = (pay.encode_address(prefix, owner, reference) for prefix in ("TIME0", "TIME1"))
    return {"keyHash": owner.hex(), "testnet": testnet, "mainnet": mainnet}


def invalid_address(vector):
    try:
        pay.decode_address("TIME0", vector["text"])
    except pay.Failure:
        return {}
    raise AssertionError(f"{vector['text']} is accepted")


def phrase(vector):
    master = hashlib.pbkdf2_hmac("sha512", vector["phrase"].encode(), b"mnemonic", 2048)
    node = hmac.digest(b"ed25519 seed", master, "sha512")
    for index in (44, 1414090053, 0, 0, vector["index"]):
        node = hmac.digest(node[32:], b"\0" + node[:32] + struct.pack(">I", 2**31 + index), "sha512")
    key = key_of(node[:32])
    testnet = pay.encode_address("TIME0", pay.key_hash(key))
    return {"seed": node[:32].hex(), "publicKey": pay.public_key(key).hex(), "testnet": testnet}


def key_file(vector):
    return {"publicKey": pay.public_key(pay.parse_key(vector["text"])).hex()}


def payment_id(vector):
    return {"paymentId": pay.payment_id(unhex(vector["payer"]), vector["idempotencyKey"]).hex()}


def line(output, reference=""):
    return unhex(output["address"]), unhex(output.get("reference", reference)), int(output["value"])


def order_hash(vector):
    return {"orderHash": pay.order_hash([line(one) for one in vector["lines"]]).hex()}


def transaction(vector):
    keys = [key_of(unhex(seed)) for seed in vector["seeds"]]
    genesis_hash, terms = unhex(vector["genesisHash"]), vector.get("terms")
    inputs = [(unhex(one["txid"]), one["index"]) for one in vector["inputs"]]
    references = {one["index"]: one["reference"] for one in terms["references"]} if terms else {}
    outputs = [line(one, references.get(n, "")) for n, one in enumerate(vector["outputs"])]
    if terms:
        payer, pay_id, order = (unhex(terms[name]) for name in ("payer", "paymentId", "orderHash"))
        body = pay.encode_body(inputs, outputs, payer, pay_id, terms["expiresAtMs"], int(terms["fee"]), order)
    else:
        spent = b"".join(txid + struct.pack("<I", index) for txid, index in inputs)
        paid = b"".join(struct.pack("<Q", value) + owner for owner, _, value in outputs)
        body = struct.pack("<HIII", 1, 14, 14 + len(spent), 14 + len(spent) + len(paid)) + spent + paid
    txid = pay.sha256(pay.domain("TIME/tx/1") + body)
    message = pay.domain("TIME/tx-sig/1") + genesis_hash + txid
    witnesses = [{"publicKey": pay.public_key(key).hex(), "signature": key.sign(message).hex()} for key in keys]
    if terms:
        whole = pay.sign(body, genesis_hash, keys)
    else:
        signatures = "".join(one["publicKey"] + one["signature"] for one in witnesses)
        whole = struct.pack("<II", 8, 8 + len(body)) + body + unhex(signatures)
    parts = {"body": body, "txid": txid, "signBytes": message, "hex": whole}
    return {"witnesses": witnesses, **{name: part.hex() for name, part in parts.items()}}


CHECKS = {
    "addresses": address,
    "invalidAddresses": invalid_address,
    "phrases": phrase,
    "keyFiles": key_file,
    "paymentIds": payment_id,
    "orderHashes": order_hash,
    "transactions": transaction,
}

with open(sys.argv[1], encoding="utf-8") as file:
    kinds = {kind: vectors for kind, vectors in json.load(file).items() if kind != "about"}
for kind, vectors in kinds.items():
    for vector in vectors:
        for field, value in CHECKS[kind](vector).items():
            assert value == vector[field], f"{field} of {vector}: got {value}"
print(json.dumps({kind: len(vectors) for kind, vectors in kinds.items()}))
