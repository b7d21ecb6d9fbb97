// The payments that were checked and are not yet committed, by what they claim: their inputs and their marker. It refuses
// a second claim, and it is the cache that lets a block skip the signatures and reads of what CheckTx has seen.
//
// An entry leaves when a block takes one of its claims, so in the store its inputs are unspent and its marker is absent.

package main

import (
	"bytes"
	"sync"
)

// Enough for twice the mempool in the benchmark's settings.
const maxClaims = 400_000

// checked is a payment with valid signatures, owners and fee.
type checked struct {
	*payment
	spent []utxo
}

func (c *checked) claims() []outPoint {
	claims := make([]outPoint, 0, 1+len(c.spent))
	for _, output := range c.spent {
		claims = append(claims, output.point)
	}
	if c.terms != nil {
		claims = append(claims, c.terms.key.point(markerIndex))
	}
	return claims
}

type pending struct {
	lock    sync.RWMutex
	byClaim map[outPoint]*checked
}

// find returns the entry with exactly these bytes, or nil. It needs no parsing: in a valid payment, the body's
// first offset leads to the first input.
func (p *pending) find(tx []byte) *checked {
	if len(tx) < txHeadBytes+bodyHeadBytes {
		return nil
	}
	firstInputAt := txHeadBytes + int(le.Uint32(tx[txHeadBytes+2:]))
	if len(tx) < firstInputAt+outPointBytes {
		return nil
	}
	p.lock.RLock()
	defer p.lock.RUnlock()
	if entry := p.byClaim[outPoint(tx[firstInputAt:])]; entry != nil && bytes.Equal(entry.bytes, tx) {
		return entry
	}
	return nil
}

func (p *pending) add(entry *checked) error {
	p.lock.Lock()
	defer p.lock.Unlock()
	if len(p.byClaim) >= maxClaims {
		return errFull
	}
	claims := entry.claims()
	for _, point := range claims {
		if other := p.byClaim[point]; other != nil && !bytes.Equal(other.bytes, entry.bytes) {
			return errConflict
		}
	}
	for _, point := range claims {
		p.byClaim[point] = entry
	}
	return nil
}

// dropClaimants removes every entry that claims one of these rows.
func (p *pending) dropClaimants(rows []utxo) {
	p.lock.Lock()
	defer p.lock.Unlock()
	for _, row := range rows {
		if entry := p.byClaim[row.point]; entry != nil {
			for _, point := range entry.claims() {
				delete(p.byClaim, point)
			}
		}
	}
}
