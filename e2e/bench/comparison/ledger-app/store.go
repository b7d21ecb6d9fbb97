// The ledger on disk, in LevelDB, with the records that a TimeCoin node keeps for it: each unspent output, its entry
// in the index by address, each address's balance, and the markers. Blocks and the index of transactions are CometBFT's.
//
// A block is one atomic write without a sync: after a crash, CometBFT replays the blocks that the ledger lacks.

package main

import (
	"errors"

	"github.com/syndtr/goleveldb/leveldb"
	"github.com/syndtr/goleveldb/leveldb/filter"
	"github.com/syndtr/goleveldb/leveldb/opt"
)

// The first byte of a key.
const (
	headTable    = 'h'
	utxoTable    = 'u'
	addressTable = 'a'
	balanceTable = 'b'
)

const (
	// Value, address and height.
	utxoRecordBytes = 8 + 20 + 8
	// The cache of balances is emptied when it holds more.
	maxCachedBalances = 100_000
)

type head struct {
	genesisHash hash
	height      uint64
	timeMs      uint64
	utxos       ltHash
}

type balance struct{ satoshi, outputs uint64 }

// store allows utxo from any goroutine, and the rest from one at a time.
type store struct {
	db       *leveldb.DB
	balances map[address]balance
}

func openStore(directory string) (*store, error) {
	db, err := leveldb.OpenFile(directory, &opt.Options{
		Filter:      filter.NewBloomFilter(10),
		WriteBuffer: 16 << 20,
		// Hashes do not compress.
		Compression:            opt.NoCompression,
		DisableSeeksCompaction: true,
	})
	return &store{db, map[address]balance{}}, err
}

// get returns nil if there is no such record. A ledger that cannot read its disk cannot go on.
func (s *store) get(key []byte) []byte {
	record, err := s.db.Get(key, nil)
	if errors.Is(err, leveldb.ErrNotFound) {
		return nil
	}
	if err != nil {
		panic(err)
	}
	return record
}

func (s *store) head() (found head, exists bool) {
	record := s.get([]byte{headTable})
	if record == nil {
		return found, false
	}
	found.genesisHash, found.height, found.timeMs = hash(record), le.Uint64(record[32:]), le.Uint64(record[32+8:])
	found.utxos.read(record[32+8+8:])
	return found, true
}

func (s *store) utxo(point outPoint) (utxo, bool) {
	record := s.get(utxoKey(make([]byte, 0, 1+outPointBytes), point))
	if record == nil {
		return utxo{}, false
	}
	return utxo{point, le.Uint64(record), address(record[8:]), le.Uint64(record[8+20:])}, true
}

func (s *store) balance(owner address) balance {
	if cached, ok := s.balances[owner]; ok {
		return cached
	}
	if record := s.get(balanceKey(nil, owner)); record != nil {
		return balance{le.Uint64(record), le.Uint64(record[8:])}
	}
	return balance{}
}

func utxoKey(buffer []byte, point outPoint) []byte {
	return append(append(buffer[:0], utxoTable), point[:]...)
}

func addressKey(buffer []byte, output *utxo) []byte {
	return append(append(append(buffer[:0], addressTable), output.address[:]...), output.point[:]...)
}

func balanceKey(buffer []byte, owner address) []byte {
	return append(append(buffer[:0], balanceTable), owner[:]...)
}

// write stores a block's changes together with the head that follows from them.
func (s *store) write(next *head, created, spent []utxo) error {
	const recordBytes = 100
	batch := leveldb.MakeBatch(2 * recordBytes * (len(created) + len(spent)))
	// The batch copies keys and values, so one buffer serves for each.
	key, record := make([]byte, 0, 64), make([]byte, 0, utxoRecordBytes)
	changed := map[address]balance{}
	current := func(owner address) balance {
		if sum, ok := changed[owner]; ok {
			return sum
		}
		return s.balance(owner)
	}
	for _, output := range spent {
		batch.Delete(utxoKey(key, output.point))
		if output.point.isMarkerRow() {
			continue
		}
		batch.Delete(addressKey(key, &output))
		sum := current(output.address)
		changed[output.address] = balance{sum.satoshi - output.value, sum.outputs - 1}
	}
	for _, output := range created {
		record = le.AppendUint64(append(le.AppendUint64(record[:0], output.value), output.address[:]...), output.height)
		batch.Put(utxoKey(key, output.point), record)
		if output.point.isMarkerRow() {
			continue
		}
		batch.Put(addressKey(key, &output), record)
		sum := current(output.address)
		changed[output.address] = balance{sum.satoshi + output.value, sum.outputs + 1}
	}
	if len(s.balances) > maxCachedBalances {
		clear(s.balances)
	}
	for owner, sum := range changed {
		s.balances[owner] = sum
		if sum.outputs == 0 {
			batch.Delete(balanceKey(key, owner))
		} else {
			batch.Put(balanceKey(key, owner), le.AppendUint64(le.AppendUint64(record[:0], sum.satoshi), sum.outputs))
		}
	}
	batch.Put([]byte{headTable}, next.utxos.appendTo(le.AppendUint64(le.AppendUint64(next.genesisHash[:], next.height), next.timeMs)))
	return s.db.Write(batch, nil)
}
