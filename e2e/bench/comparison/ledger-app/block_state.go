// The state while a block's payments are applied in order: the store, overlaid with what the block has changed so far.

package main

type blockState struct {
	store   *store
	height  uint64
	created map[outPoint]utxo
	// isSpent also holds outputs that the block created. spent holds only those of the store.
	isSpent map[outPoint]bool
	spent   []utxo
}

func newBlockState(store *store, height uint64, payments int) *blockState {
	return &blockState{
		store:   store,
		height:  height,
		created: make(map[outPoint]utxo, 2*payments),
		isSpent: make(map[outPoint]bool, payments),
		spent:   make([]utxo, 0, payments),
	}
}

func (s *blockState) utxo(point outPoint) (utxo, bool) {
	if s.isSpent[point] {
		return utxo{}, false
	}
	if output, ok := s.created[point]; ok {
		return output, true
	}
	return s.store.utxo(point)
}

// apply changes nothing if an earlier payment of the block has spent one of the inputs.
func (s *blockState) apply(entry *checked) error {
	for _, output := range entry.spent {
		if s.isSpent[output.point] {
			return errInputMissing
		}
	}
	for _, output := range entry.spent {
		s.isSpent[output.point] = true
		if output.height == s.height {
			delete(s.created, output.point)
		} else {
			s.spent = append(s.spent, output)
		}
	}
	for index := range entry.outputCount() {
		output := entry.output(index, s.height)
		s.created[output.point] = output
	}
	return nil
}

// blockAfter lists the created outputs in no fixed order, on which neither the hash nor the store depends.
func (s *blockState) blockAfter(parent head) *block {
	next := &block{head: parent, created: make([]utxo, 0, len(s.created)), spent: s.spent}
	for _, output := range s.created {
		next.created = append(next.created, output)
	}
	next.head.height = s.height
	next.head.utxos.update(next.created, next.spent)
	return next
}
