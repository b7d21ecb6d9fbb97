// What the page needs of the SDK. It is two thirds of the page's code, so it is loaded after the first paint.

export { toHex } from "@timecoin/protocol/codec/hex";
export { decodeReceiver, encodeAddress } from "@timecoin/protocol/crypto/address";
export { addressNetworkOf } from "@timecoin/protocol/genesis/address-network";
export { connect } from "@timecoin/sdk";
export { lightBlockAt } from "@timecoin/sdk/prove/follow-chain";
