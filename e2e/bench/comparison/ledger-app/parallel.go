// Spreads the work of a block over all cores.

package main

import (
	"runtime"
	"sync"
	"sync/atomic"
)

// Small enough to even out cheap and costly items, and a multiple of the four outputs that are hashed at once.
const itemsInPart = 64

// inParallel calls work for parts of the range from 0 to count, and returns when all are done.
func inParallel(count int, work func(from, to int)) {
	var taken atomic.Int64
	takeParts := func() {
		for {
			from := int(taken.Add(itemsInPart)) - itemsInPart
			if from >= count {
				return
			}
			work(from, min(from+itemsInPart, count))
		}
	}
	var helpers sync.WaitGroup
	for range min(runtime.GOMAXPROCS(0)-1, (count-1)/itemsInPart) {
		helpers.Go(func() {
			takeParts()
		})
	}
	takeParts()
	helpers.Wait()
}
