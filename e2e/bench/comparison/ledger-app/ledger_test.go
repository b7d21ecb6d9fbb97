// Compares the ledger with TimeCoin's. The vectors are made by ../ledger-vectors.ts, and `node e2e/bench/comparison.ts` runs these
// tests before it builds the program.

package main

import (
	"bytes"
	"context"
	"encoding/hex"
	"encoding/json"
	"os"
	"slices"
	"testing"
	"time"

	abci "github.com/cometbft/cometbft/abci/types"
	"github.com/syndtr/goleveldb/leveldb/util"
)

type hexBytes []byte

func (h *hexBytes) UnmarshalText(text []byte) (err error) {
	*h, err = hex.DecodeString(string(text))
	return err
}

type paymentVector struct{ Bytes, Txid, SignBytes hexBytes }

type vectors struct {
	AppState      json.RawMessage
	GenesisDigest hexBytes
	GenesisMs     int64
	Blocks        []struct {
		Payments []paymentVector
		Digest   hexBytes
		TimeMs   int64
	}
	// After the last block.
	Balances []struct {
		Address hexBytes
		Satoshi uint64 `json:",string"`
		Outputs uint64
	}
	// Each is refused by the state of the genesis.
	Invalid []struct {
		Code  string
		Bytes hexBytes
	}
	// Valid after the genesis, and spends what the first payment spends.
	Rival hexBytes
	// The same, but it has the id of the first payment, and another coin.
	Repeated   hexBytes
	Signatures []struct {
		Name                          string
		Valid                         bool
		PublicKey, Message, Signature hexBytes
	}
}

var background = context.Background()

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func readVectors(t *testing.T) (all vectors) {
	if err := json.Unmarshal(must(os.ReadFile("vectors.json")), &all); err != nil {
		t.Fatal(err)
	}
	if len(all.Blocks) == 0 || len(all.Balances) == 0 || len(all.Invalid) == 0 || len(all.Signatures) == 0 {
		t.Fatal("a list of vectors is empty")
	}
	return all
}

func startedLedger(t *testing.T, all vectors, directory string) *ledger {
	l := must(openLedger(directory))
	t.Cleanup(func() { l.store.db.Close() })
	response := must(l.InitChain(background, &abci.RequestInitChain{AppStateBytes: all.AppState, Time: time.UnixMilli(all.GenesisMs)}))
	if !bytes.Equal(response.AppHash, all.GenesisDigest) {
		t.Fatalf("the digest of the genesis is %x", response.AppHash)
	}
	return l
}

func checkTx(l *ledger, tx []byte) string {
	return must(l.CheckTx(background, &abci.RequestCheckTx{Tx: tx})).Log
}

// execute commits a block, and returns each transaction's error code and the application hash.
func execute(l *ledger, height int, timeMs int64, txs ...[]byte) (codes []string, digest []byte) {
	response := must(l.FinalizeBlock(background, &abci.RequestFinalizeBlock{Height: int64(height), Time: time.UnixMilli(timeMs), Txs: txs}))
	must(l.Commit(background, nil))
	for _, result := range response.TxResults {
		codes = append(codes, result.Log)
	}
	return codes, response.AppHash
}

// executeAll shows every second payment to CheckTx first, and returns the number of payments.
func executeAll(t *testing.T, l *ledger, all vectors) (count int) {
	for index, block := range all.Blocks {
		var txs [][]byte
		for position, payment := range block.Payments {
			if position%2 == 0 {
				checkTx(l, payment.Bytes)
			}
			txs = append(txs, payment.Bytes)
		}
		codes, digest := execute(l, index+1, block.TimeMs, txs...)
		if slices.Max(append(codes, "")) != "" || !bytes.Equal(digest, block.Digest) {
			t.Fatalf("block %d: codes %q, digest %x", index+1, codes, digest)
		}
		count += len(txs)
	}
	return count
}

func TestTxidsAndSignBytesAreTimecoins(t *testing.T) {
	all := readVectors(t)
	genesisHash := must(genesisBlock(all.AppState)).head.genesisHash
	for _, block := range all.Blocks {
		for _, vector := range block.Payments {
			p := must(parsePayment(vector.Bytes))
			if !bytes.Equal(p.txid[:], vector.Txid) || !bytes.Equal(p.signBytes(genesisHash), vector.SignBytes) {
				t.Errorf("payment %x has the txid %x and signs %x", vector.Txid, p.txid, p.signBytes(genesisHash))
			}
		}
	}
}

func TestTheSignatureRuleIsTimecoins(t *testing.T) {
	for _, vector := range readVectors(t).Signatures {
		if verifySignature(vector.PublicKey, vector.Message, vector.Signature) != vector.Valid {
			t.Errorf("%s: valid should be %t", vector.Name, vector.Valid)
		}
	}
}

func TestBlocksGiveTimecoinsDigestAndVerifyEachPaymentOnce(t *testing.T) {
	all := readVectors(t)
	l := startedLedger(t, all, t.TempDir())
	if count := executeAll(t, l, all); l.verified.Load() != int64(count) {
		t.Errorf("%d payments were verified %d times", count, l.verified.Load())
	}
	if left := len(l.pending.byClaim); left != 0 {
		t.Errorf("%d claims are still pending", left)
	}
}

func TestHeadBalancesAndAddressIndexAreOnDisk(t *testing.T) {
	all, directory := readVectors(t), t.TempDir()
	first := startedLedger(t, all, directory)
	executeAll(t, first, all)
	first.store.db.Close()
	l := must(openLedger(directory))
	defer l.store.db.Close()
	info := must(l.Info(background, nil))
	if int(info.LastBlockHeight) != len(all.Blocks) || !bytes.Equal(info.LastBlockAppHash, all.Blocks[len(all.Blocks)-1].Digest) {
		t.Errorf("the head after a restart is %v", info)
	}
	for _, vector := range all.Balances {
		var indexed balance
		entries := l.store.db.NewIterator(util.BytesPrefix(append([]byte{addressTable}, vector.Address...)), nil)
		for entries.Next() {
			indexed = balance{indexed.satoshi + le.Uint64(entries.Value()), indexed.outputs + 1}
		}
		entries.Release()
		wanted, stored := balance{vector.Satoshi, vector.Outputs}, l.store.balance(address(vector.Address))
		if stored != wanted || indexed != wanted {
			t.Errorf("%x should have %v; its balance is %v, and its index has %v", vector.Address, wanted, stored, indexed)
		}
	}
}

func TestInvalidPaymentsAreRefusedAndChangeNothing(t *testing.T) {
	all := readVectors(t)
	l := startedLedger(t, all, t.TempDir())
	for index, vector := range all.Invalid {
		codes, digest := execute(l, index+1, all.GenesisMs, vector.Bytes)
		if code := checkTx(l, vector.Bytes); code != vector.Code || codes[0] != vector.Code {
			t.Errorf("%s: CheckTx returns %q, and the block %q", vector.Code, code, codes[0])
		}
		if !bytes.Equal(digest, all.GenesisDigest) {
			t.Errorf("%s: the state changed", vector.Code)
		}
	}
	whole := all.Blocks[0].Payments[0].Bytes
	for length := range len(whole) {
		if checkTx(l, whole[:length]) == "" {
			t.Errorf("the first %d bytes of a payment were admitted", length)
		}
	}
}

func TestAnOutputIsSpentOnce(t *testing.T) {
	all := readVectors(t)
	l := startedLedger(t, all, t.TempDir())
	first := all.Blocks[0].Payments[0].Bytes
	if codes := []string{checkTx(l, first), checkTx(l, all.Rival)}; !slices.Equal(codes, []string{"", "TX_CONFLICT"}) {
		t.Errorf("CheckTx returns %q", codes)
	}
	if codes, _ := execute(l, 1, all.GenesisMs, all.Rival, first); !slices.Equal(codes, []string{"", "TX_INPUT_MISSING"}) {
		t.Errorf("one block returns %q", codes)
	}
	if codes, _ := execute(l, 2, all.GenesisMs, first); codes[0] != "TX_INPUT_MISSING" {
		t.Errorf("a later block returns %q", codes)
	}
}

func TestAPaymentIdIsPaidOnce(t *testing.T) {
	all := readVectors(t)
	first := all.Blocks[0].Payments[0].Bytes
	l := startedLedger(t, all, t.TempDir())
	if codes, _ := execute(l, 1, all.GenesisMs, first, all.Repeated); !slices.Equal(codes, []string{"", "TX_PAYMENT_ID_USED"}) {
		t.Errorf("one block returns %q", codes)
	}
	l = startedLedger(t, all, t.TempDir())
	if code := checkTx(l, all.Repeated); code != "" {
		t.Errorf("CheckTx returns %q", code)
	}
	execute(l, 1, all.GenesisMs, first)
	if codes, _ := execute(l, 2, all.GenesisMs, all.Repeated); codes[0] != "TX_PAYMENT_ID_USED" {
		t.Errorf("a later block returns %q", codes)
	}
}
