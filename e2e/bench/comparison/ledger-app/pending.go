// The payments that were checked and are not yet committed, by the outputs that they spend. It refuses a second spend
// of an output, and it is the cache that lets a block skip the signatures and reads of what CheckTx has seen.
//
// An entry leaves when one of its inputs is spent, so the outputs that an entry holds are unspent in the store.

package main

import (
	"bytes"
	"sync"
)

// Twice the size of the mempool in the benchmark's settings.
const maxPendingInputs = 200_000

// checked is a payment with valid signatures, owners and fee.
type checked struct {
	*payment
	spent []utxo
}

type pending struct {
	lock    sync.RWMutex
	byInput map[outPoint]*checked
}

// find returns the entry with exactly these bytes, or nil. It needs no parsing: in a valid payment, the first input
// is at a fixed position.
func (p *pending) find(tx []byte) *checked {
	const firstInputAt = txHeadBytes + bodyHeadBytes
	if len(tx) < firstInputAt+outPointBytes {
		return nil
	}
	p.lock.RLock()
	defer p.lock.RUnlock()
	if entry := p.byInput[outPoint(tx[firstInputAt:])]; entry != nil && bytes.Equal(entry.bytes, tx) {
		return entry
	}
	return nil
}

func (p *pending) add(entry *checked) error {
	p.lock.Lock()
	defer p.lock.Unlock()
	if len(p.byInput) >= maxPendingInputs {
		return errFull
	}
	for _, output := range entry.spent {
		if other := p.byInput[output.point]; other != nil && !bytes.Equal(other.bytes, entry.bytes) {
			return errConflict
		}
	}
	for _, output := range entry.spent {
		p.byInput[output.point] = entry
	}
	return nil
}

// dropSpenders removes every entry that spends one of these outputs.
func (p *pending) dropSpenders(spent []utxo) {
	p.lock.Lock()
	defer p.lock.Unlock()
	for _, output := range spent {
		if entry := p.byInput[output.point]; entry != nil {
			for _, input := range entry.spent {
				delete(p.byInput, input.point)
			}
		}
	}
}
