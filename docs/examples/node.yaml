# A full node that joins an existing network. Every key is in docs/reference/config.md.

# Change: must match genesis.json: Mainnet, Testnet or Devnet. It also sets the default ports.
profile: Testnet
# Paths are relative to this file.
dataDir: data
genesisFile: genesis.json
keys:
  nodeKeyFile: node-key.json
p2p:
  # Change: one or more nodes of the network. They are always redialed, and the node discovers others by itself.
  peers:
    - 0123456789abcdef0123456789abcdef01234567@seed.example.:24100
  # The address that others dial, if the node accepts inbound connections.
  # advertise: node.example.:24100
rpc:
  # RPC has no authentication. Put a proxy in front of it before you serve other machines.
  host: 127.0.0.1
# A recent block, from `time-cli trusted-block` on a node that you trust. Needed if the genesis is too old to trust.
# sync:
#   trust: HEIGHT:HASH
