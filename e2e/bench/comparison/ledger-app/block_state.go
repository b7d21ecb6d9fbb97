// The state while a block's payments are applied in order: the store, overlaid with what the block has changed so far.

package main

type blockState struct {
	store   *store
	height  uint64
	timeMs  uint64
	applied int
	created map[outPoint]utxo
	// isSpent also holds outputs that the block created. spent holds only those of the store.
	isSpent map[outPoint]bool
	spent   []utxo
	// firstKeys has the newest marker of each second that the block has added to.
	firstKeys    map[uint64]markerKey
	addedMarkers uint64
}

func newBlockState(store *store, height, timeMs uint64, payments int) *blockState {
	return &blockState{
		store:     store,
		height:    height,
		timeMs:    timeMs,
		created:   make(map[outPoint]utxo, 3*payments),
		isSpent:   make(map[outPoint]bool, payments),
		spent:     make([]utxo, 0, payments),
		firstKeys: map[uint64]markerKey{},
	}
}

func (s *blockState) utxo(point outPoint) (utxo, bool) {
	if output, ok := s.created[point]; ok {
		return output, true
	}
	if s.isSpent[point] {
		return utxo{}, false
	}
	return s.store.utxo(point)
}

func (s *blockState) delete(output utxo) {
	s.isSpent[output.point] = true
	if output.height == s.height {
		delete(s.created, output.point)
	} else {
		s.spent = append(s.spent, output)
	}
}

// apply changes nothing if the payment has expired, or an earlier one of the block has its id or one of its inputs.
func (s *blockState) apply(entry *checked) error {
	if entry.terms != nil {
		if _, isUsed := s.created[entry.terms.key.point(markerIndex)]; isUsed {
			return errIdUsed
		}
	}
	for _, output := range entry.spent {
		if s.isSpent[output.point] {
			return errInputMissing
		}
	}
	if err := entry.checkExpiry(s.timeMs, s.timeMs); err != nil {
		return err
	}
	for _, output := range entry.spent {
		s.delete(output)
	}
	for index := range entry.outputCount() {
		output := entry.output(index, s.height)
		s.created[output.point] = output
	}
	if entry.terms != nil {
		s.addMarker(entry.payment, s.applied)
	}
	s.applied++
	return nil
}

// blockAfter lists the created outputs in no fixed order, on which neither the hash nor the store depends.
func (s *blockState) blockAfter(parent head) *block {
	s.finishMarkers()
	next := &block{head: parent, created: make([]utxo, 0, len(s.created)), spent: s.spent}
	for _, output := range s.created {
		next.created = append(next.created, output)
	}
	next.head.height, next.head.timeMs = s.height, s.timeMs
	next.head.utxos.update(next.created, next.spent)
	return next
}
