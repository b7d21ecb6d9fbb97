// The ABCI application. A payment is verified once: in CheckTx, or in its block if it did not come by the mempool.
// As is usual with CometBFT, a block is executed once, after it is decided, and an invalid payment in it has no effect.
// The application hash is the digest of the LtHash.

package main

import (
	"context"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	abci "github.com/cometbft/cometbft/abci/types"
)

const codeRefused = 1

type ledger struct {
	abci.BaseApplication
	store   *store
	pending pending
	// committing keeps CheckTx from adding an entry for an output that a commit is spending.
	committing sync.RWMutex
	// committed is never changed in place.
	committed atomic.Pointer[head]
	// executed waits between FinalizeBlock and Commit.
	executed *block
	// verified counts the payments whose signatures were checked.
	verified atomic.Int64
}

// block is the net change of a block: an output that it both creates and spends is in neither list.
type block struct {
	head           head
	created, spent []utxo
}

// genesisState is the app_state of the genesis file. Output i has the outpoint (genesis hash, i).
type genesisState struct {
	GenesisHash string `json:"genesisHash"`
	Outputs     []struct {
		Value   uint64 `json:"value,string"`
		Address string `json:"address"`
	} `json:"outputs"`
}

func openLedger(directory string) (*ledger, error) {
	store, err := openStore(directory)
	if err != nil {
		return nil, err
	}
	l := &ledger{store: store, pending: pending{byClaim: map[outPoint]*checked{}}}
	stored, _ := store.head()
	l.committed.Store(&stored)
	return l, nil
}

func (l *ledger) Info(context.Context, *abci.RequestInfo) (*abci.ResponseInfo, error) {
	committed := l.committed.Load()
	if committed.height == 0 {
		return &abci.ResponseInfo{}, nil
	}
	return &abci.ResponseInfo{LastBlockHeight: int64(committed.height), LastBlockAppHash: committed.utxos.digest()}, nil
}

// InitChain is called again if the node restarts before its first block.
func (l *ledger) InitChain(_ context.Context, request *abci.RequestInitChain) (*abci.ResponseInitChain, error) {
	if _, exists := l.store.head(); !exists {
		genesis, err := genesisBlock(request.AppStateBytes)
		if err != nil {
			return nil, fmt.Errorf("the app_state of the genesis: %w", err)
		}
		genesis.head.timeMs = uint64(request.Time.UnixMilli())
		if err := l.commit(genesis); err != nil {
			return nil, err
		}
	}
	return &abci.ResponseInitChain{AppHash: l.committed.Load().utxos.digest()}, nil
}

func genesisBlock(appState []byte) (*block, error) {
	var state genesisState
	if err := json.Unmarshal(appState, &state); err != nil {
		return nil, err
	}
	var genesis block
	if err := decodeHex(genesis.head.genesisHash[:], state.GenesisHash); err != nil {
		return nil, err
	}
	for index, allocation := range state.Outputs {
		output := utxo{point: pointOf(genesis.head.genesisHash, index), value: allocation.Value}
		if err := decodeHex(output.address[:], allocation.Address); err != nil {
			return nil, err
		}
		genesis.created = append(genesis.created, output)
	}
	genesis.head.utxos.update(genesis.created, nil)
	return &genesis, nil
}

func decodeHex(into []byte, text string) error {
	if len(text) != 2*len(into) {
		return fmt.Errorf("%q does not have %d hex digits", text, 2*len(into))
	}
	_, err := hex.Decode(into, []byte(text))
	return err
}

// CheckTx may run on many goroutines at once. It admits payments that spend committed outputs.
func (l *ledger) CheckTx(_ context.Context, request *abci.RequestCheckTx) (*abci.ResponseCheckTx, error) {
	if err := l.admit(request.Tx); err != nil {
		return &abci.ResponseCheckTx{Code: codeRefused, Log: err.Error()}, nil
	}
	return &abci.ResponseCheckTx{}, nil
}

func (l *ledger) admit(tx []byte) error {
	l.committing.RLock()
	defer l.committing.RUnlock()
	if l.pending.find(tx) != nil {
		return nil
	}
	p, err := parsePayment(tx)
	if err != nil {
		return err
	}
	headMs := l.committed.Load().timeMs
	if err := p.checkExpiry(headMs+1, max(headMs, uint64(time.Now().UnixMilli()))); err != nil {
		return err
	}
	entry, err := l.check(p, l.store.utxo)
	if err != nil {
		return err
	}
	return l.pending.add(entry)
}

// check applies the rules that need the state, and then verifies the signatures.
func (l *ledger) check(p *payment, lookUp func(outPoint) (utxo, bool)) (*checked, error) {
	if p.terms != nil {
		if _, isUsed := lookUp(p.terms.key.point(markerIndex)); isUsed {
			return nil, errIdUsed
		}
	}
	spent := make([]utxo, p.inputCount())
	for index := range spent {
		var exists bool
		if spent[index], exists = lookUp(p.input(index)); !exists || p.input(index).isMarkerRow() {
			return nil, errInputMissing
		}
	}
	if err := p.checkSpend(spent); err != nil {
		return nil, err
	}
	l.verified.Add(1)
	if err := p.checkSignatures(l.committed.Load().genesisHash); err != nil {
		return nil, err
	}
	return &checked{p, spent}, nil
}

// candidate is a transaction of a block, checked against the state before the block.
type candidate struct {
	// payment is nil if the bytes are not a payment, and entry is nil if err is set.
	payment *payment
	entry   *checked
	err     error
}

func (l *ledger) candidateOf(tx []byte) candidate {
	if entry := l.pending.find(tx); entry != nil {
		return candidate{entry.payment, entry, nil}
	}
	p, err := parsePayment(tx)
	if err != nil {
		return candidate{err: err}
	}
	entry, err := l.check(p, l.store.utxo)
	if err == nil {
		// Gossip may still bring it before the commit. If it cannot be added, it is only verified again.
		_ = l.pending.add(entry)
	}
	return candidate{p, entry, err}
}

// FinalizeBlock checks the payments on all cores, and then applies them in order.
func (l *ledger) FinalizeBlock(_ context.Context, request *abci.RequestFinalizeBlock) (*abci.ResponseFinalizeBlock, error) {
	candidates := make([]candidate, len(request.Txs))
	inParallel(len(candidates), func(from, to int) {
		for index := from; index < to; index++ {
			candidates[index] = l.candidateOf(request.Txs[index])
		}
	})
	state := newBlockState(l.store, uint64(request.Height), uint64(request.Time.UnixMilli()), len(candidates))
	results := make([]*abci.ExecTxResult, len(candidates))
	for index, next := range candidates {
		if next.err == errInputMissing {
			// It may spend an output of an earlier payment in this block.
			next.entry, next.err = l.check(next.payment, state.utxo)
		}
		if next.err == nil {
			next.err = state.apply(next.entry)
		}
		if next.err == errExpired || next.err == errExpiryTooLate {
			l.pending.dropClaimants(next.entry.spent)
		}
		results[index] = &abci.ExecTxResult{}
		if next.err != nil {
			results[index].Code, results[index].Log = codeRefused, next.err.Error()
		}
	}
	l.executed = state.blockAfter(*l.committed.Load())
	return &abci.ResponseFinalizeBlock{TxResults: results, AppHash: l.executed.head.utxos.digest()}, nil
}

func (l *ledger) Commit(context.Context, *abci.RequestCommit) (*abci.ResponseCommit, error) {
	executed := l.executed
	l.executed = nil
	return &abci.ResponseCommit{}, l.commit(executed)
}

func (l *ledger) commit(next *block) error {
	l.committing.Lock()
	defer l.committing.Unlock()
	if err := l.store.write(&next.head, next.created, next.spent); err != nil {
		return err
	}
	l.pending.dropClaimants(next.spent)
	l.pending.dropClaimants(slices.DeleteFunc(next.created, func(row utxo) bool { return !row.point.isMarkerRow() }))
	l.committed.Store(&next.head)
	return nil
}
