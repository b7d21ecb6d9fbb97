// The markers of payments, as rows among the unspent outputs. The layout and the order of deletion are those of
// packages/protocol/src/ledger/markers.ts, so both ledgers have the same state hash.

package main

import (
	"encoding/binary"
	"slices"
)

// The indexes of the rows' outpoints.
const (
	markerIndex = 1<<31 + iota
	headIndex
	tailIndex
	secondIndex
	summaryIndex
)

const (
	keyBytes         = 16
	isNamedAt        = keyBytes + 2
	namedMarkerMs    = 35 * 86_400_000
	unnamedMarkerMs  = 60_000
	maxDeletionSteps = 10_000
)

var (
	be           = binary.BigEndian
	summaryPoint = pointOf(hash{}, summaryIndex)
)

type markerKey [keyBytes]byte

func (k markerKey) point(index int) outPoint {
	var txid hash
	copy(txid[keyBytes:], k[:])
	return pointOf(txid, index)
}

func secondPoint(second uint64) outPoint {
	var txid hash
	be.PutUint64(txid[24:], second)
	return pointOf(txid, secondIndex)
}

// isMarkerRow is true of a row that is no coin: nobody can spend it, and its address is no owner.
func (p outPoint) isMarkerRow() bool { return le.Uint32(p[32:]) >= markerIndex }

func (s *blockState) putRow(point outPoint, bytes []byte) {
	row := utxo{point: point, height: s.height}
	copy(row.address[:], bytes)
	s.created[point] = row
}

// replaceRow deletes the row if bytes is nil.
func (s *blockState) replaceRow(point outPoint, bytes []byte) {
	if old, exists := s.utxo(point); exists {
		s.delete(old)
	}
	if bytes != nil {
		s.putRow(point, bytes)
	}
}

// firstKey is zero if no marker ends in this second.
func (s *blockState) firstKey(second uint64) markerKey {
	row, _ := s.utxo(secondPoint(second))
	return markerKey(row.address[:])
}

func (s *blockState) addMarker(p *payment, position int) {
	terms := p.terms
	isNamed := terms.orderHash != [8]byte{}
	endMs := terms.expiresAtMs + unnamedMarkerMs
	var row address
	if isNamed {
		endMs, row[isNamedAt] = terms.expiresAtMs+namedMarkerMs, 1
		details := slices.Concat(p.txid[:], terms.orderHash[:])
		s.putRow(terms.key.point(headIndex), details[:len(row)])
		s.putRow(terms.key.point(tailIndex), details[len(row):])
	}
	second := (endMs + 999) / 1000
	next, exists := s.firstKeys[second]
	if !exists {
		next = s.firstKey(second)
	}
	copy(row[:], next[:])
	be.PutUint16(row[keyBytes:], uint16(position))
	s.putRow(terms.key.point(markerIndex), row[:])
	s.firstKeys[second] = terms.key
	s.addedMarkers++
}

// finishMarkers follows the block's payments, and deletes the markers that have ended.
func (s *blockState) finishMarkers() {
	for second, key := range s.firstKeys {
		s.replaceRow(secondPoint(second), key[:])
	}
	now := s.timeMs / 1000
	before, _ := s.utxo(summaryPoint)
	count, second := be.Uint64(before.address[:]), be.Uint64(before.address[8:])
	for steps := uint64(maxDeletionSteps); count > 0 && second <= now && steps > 0; {
		deleted := s.deleteList(second, steps)
		count, steps = count-deleted, steps-deleted
		if steps > 0 {
			second, steps = second+1, steps-1
		}
	}
	if count == 0 {
		second = now + 1
	}
	count += s.addedMarkers
	var after address
	be.PutUint64(after[:], count)
	be.PutUint64(after[8:], second)
	if count == 0 {
		s.replaceRow(summaryPoint, nil)
	} else if after != before.address {
		s.replaceRow(summaryPoint, after[:])
	}
}

// deleteList deletes up to most markers of one second, and returns their number.
func (s *blockState) deleteList(second, most uint64) (deleted uint64) {
	key := s.firstKey(second)
	for ; deleted < most && key != (markerKey{}); deleted++ {
		row, exists := s.utxo(key.point(markerIndex))
		if !exists {
			panic("a list names only markers that exist")
		}
		if row.address[isNamedAt] == 1 {
			s.replaceRow(key.point(headIndex), nil)
			s.replaceRow(key.point(tailIndex), nil)
		}
		s.delete(row)
		key = markerKey(row.address[:])
	}
	if key == (markerKey{}) {
		s.replaceRow(secondPoint(second), nil)
	} else if deleted > 0 {
		s.replaceRow(secondPoint(second), key[:])
	}
	return deleted
}
