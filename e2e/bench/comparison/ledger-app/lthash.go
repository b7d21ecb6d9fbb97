// The LtHash of the unspent outputs, as TimeCoin defines it (docs/reference/protocol.md): SHAKE128 expands each output
// to 1,024 numbers of 16 bits, which are summed lane by lane. Four outputs are expanded at once, with AVX2 if the
// processor has it.

package main

import (
	"crypto/sha256"
	"sync"

	"github.com/cloudflare/circl/simd/keccakf1600"
)

const (
	accumulatorBytes = 2048
	// The domain and the SSZ of an output. It fits one block of SHAKE128.
	elementWords = 88 / 8
	rateWords    = 168 / 8
	ways         = 4
	// The top bit of each of the four lanes in a word.
	laneTops = 0x8000_8000_8000_8000
)

var utxoDomain = domain("TIME/utxo/1")

// ltHash holds four little-endian lanes in each word.
type ltHash [accumulatorBytes / 8]uint64

// addLanes and subtractLanes handle the top bits apart, so that no carry crosses into the next lane.
func addLanes(a, b uint64) uint64 { return ((a &^ laneTops) + (b &^ laneTops)) ^ ((a ^ b) & laneTops) }
func subtractLanes(a, b uint64) uint64 {
	return ((a | laneTops) - (b &^ laneTops)) ^ ((a ^ ^b) & laneTops)
}

func (u *utxo) element() (element [8 * elementWords]byte) {
	bytes := append(append(element[:0], utxoDomain[:]...), u.point[:]...)
	bytes = append(le.AppendUint64(bytes, u.value), u.address[:]...)
	le.AppendUint64(bytes, u.height)
	return element
}

// sumOf returns the accumulator of these outputs alone.
func sumOf(outputs []utxo) *ltHash {
	var sum ltHash
	var keccak keccakf1600.StateX4
	// Word i of sponge j is state[ways*i+j].
	state := keccak.Initialize(false)
	for ; len(outputs) > 0; outputs = outputs[min(ways, len(outputs)):] {
		count := min(ways, len(outputs))
		clear(state)
		for way := range count {
			element := outputs[way].element()
			for word := range elementWords {
				state[ways*word+way] = le.Uint64(element[8*word:])
			}
			// The padding of SHAKE.
			state[ways*elementWords+way] = 0x1f
			state[ways*(rateWords-1)+way] = 0x80 << 56
		}
		for from := 0; from < len(sum); from += rateWords {
			keccak.Permute()
			for word := range min(rateWords, len(sum)-from) {
				lanes := sum[from+word]
				for _, expanded := range state[ways*word:][:count] {
					lanes = addLanes(lanes, expanded)
				}
				sum[from+word] = lanes
			}
		}
	}
	return &sum
}

// update adds and removes outputs, on all cores.
func (h *ltHash) update(created, spent []utxo) {
	var lock sync.Mutex
	apply := func(outputs []utxo, operation func(a, b uint64) uint64) {
		inParallel(len(outputs), func(from, to int) {
			part := sumOf(outputs[from:to])
			lock.Lock()
			defer lock.Unlock()
			for word := range h {
				h[word] = operation(h[word], part[word])
			}
		})
	}
	apply(created, addLanes)
	apply(spent, subtractLanes)
}

func (h *ltHash) appendTo(bytes []byte) []byte {
	for _, word := range h {
		bytes = le.AppendUint64(bytes, word)
	}
	return bytes
}

func (h *ltHash) read(bytes []byte) {
	for word := range h {
		h[word] = le.Uint64(bytes[8*word:])
	}
}

func (h *ltHash) digest() []byte {
	digest := sha256.Sum256(h.appendTo(make([]byte, 0, accumulatorBytes)))
	return digest[:]
}
