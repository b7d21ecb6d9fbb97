// The terms of a version 2 payment: its payer and id, its expiry, its stated fee and its references.

package main

import (
	"crypto/sha256"
	"slices"
)

const (
	// After a version and four offsets: the payer, the payment id, the expiry, the fee and the order hash.
	payerAt            = 2 + 4*4
	expiryAt           = payerAt + 20 + 16
	termsBodyHeadBytes = expiryAt + 8 + 8 + 8

	referenceBytes = 2 + 16
	maxLifetimeMs  = 7 * 86_400_000
)

var markerDomain = domain("TIME/marker/1")

type terms struct {
	payer       address
	key         markerKey
	expiresAtMs uint64
	fee         uint64
	orderHash   [8]byte
}

func termsIn(body []byte) *terms {
	key := sha256.Sum256(slices.Concat(markerDomain[:], body[payerAt:expiryAt]))
	return &terms{
		payer:       address(body[payerAt:]),
		key:         markerKey(key[:]),
		expiresAtMs: le.Uint64(body[expiryAt:]),
		fee:         le.Uint64(body[expiryAt+8:]),
		orderHash:   [8]byte(body[expiryAt+16:]),
	}
}

// checkExpiry refuses a payment that has expired before fromMs, or that expires more than 7 days after toMs.
func (p *payment) checkExpiry(fromMs, toMs uint64) error {
	switch {
	case p.terms == nil:
		return nil
	case p.terms.expiresAtMs < fromMs:
		return errExpired
	case p.terms.expiresAtMs > toMs+maxLifetimeMs:
		return errExpiryTooLate
	}
	return nil
}

func areReferencesInOrder(references []byte, outputs int) bool {
	for last := -1; len(references) > 0; references = references[referenceBytes:] {
		index := int(le.Uint16(references))
		if index <= last || index >= outputs {
			return false
		}
		last = index
	}
	return true
}

// signers are the owner of each input in version 1, and in version 2 the payer and each further owner once.
func (p *payment) signers(spent []utxo) []address {
	signers := make([]address, 0, 1+len(spent))
	if p.terms != nil {
		signers = append(signers, p.terms.payer)
	}
	for _, output := range spent {
		if p.terms == nil || !slices.Contains(signers, output.address) {
			signers = append(signers, output.address)
		}
	}
	return signers
}
