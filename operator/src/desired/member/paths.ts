/** The paths of a member's files, shared by the pod's mounts and the configuration. */

export const CONFIG_FOLDER = "/etc/timecoin";
export const CONFIG_NAME = "config.yaml";
export const CONFIG_FILE = `${CONFIG_FOLDER}/${CONFIG_NAME}`;
export const GENESIS_FILE = `${CONFIG_FOLDER}/genesis.json`;
export const PEERS_NAME = "peers.txt";
export const PEERS_FILE = `${CONFIG_FOLDER}/${PEERS_NAME}`;
export const KEY_PATH = "keys/validator.json";
export const VALIDATOR_KEY = `${CONFIG_FOLDER}/${KEY_PATH}`;
export const NEXT_KEY_PATH = "keys/next-validator.json";
export const NODE_KEY = `${CONFIG_FOLDER}/keys/node.json`;
export const DATA_FOLDER = "/var/lib/timecoin";
