// A payment in TimeCoin's encoding, and the rules for it (docs/reference/protocol.md#transactions), under rules version 4
// with the default parameters. A transaction with a payload is a request of a validator, which this ledger refuses.

package main

import (
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"math/bits"
	"slices"

	"github.com/oasisprotocol/curve25519-voi/primitives/ed25519"
)

const (
	outPointBytes = 32 + 4
	outputBytes   = 8 + 20
	witnessBytes  = 32 + 64
	// The fixed parts of the two SSZ containers: two offsets; a version and three offsets.
	txHeadBytes   = 2 * 4
	bodyHeadBytes = 2 + 3*4

	ed25519Witness = 1
	feeUnitBytes   = 1000

	maxTxBytes = 64 << 10
	maxInputs  = 512
	maxOutputs = 512
	dust       = 546
	minFee     = 1000
)

// Each has the code with which a TimeCoin node refuses the same transaction.
var (
	errMalformed      = errors.New("CODEC_MALFORMED")
	errTooLarge       = errors.New("TX_TOO_LARGE")
	errVersion        = errors.New("TX_VERSION")
	errStructure      = errors.New("TX_STRUCTURE")
	errPayload        = errors.New("TX_PAYLOAD")
	errWitnessCount   = errors.New("TX_WITNESS_COUNT")
	errDuplicateInput = errors.New("TX_DUPLICATE_INPUT")
	errDust           = errors.New("TX_DUST")
	errOverflow       = errors.New("TX_AMOUNT_OVERFLOW")
	errInputMissing   = errors.New("TX_INPUT_MISSING")
	errInsufficient   = errors.New("TX_INSUFFICIENT")
	errFeeTooLow      = errors.New("TX_FEE_TOO_LOW")
	errFeeMismatch    = errors.New("TX_FEE_MISMATCH")
	errIdUsed         = errors.New("TX_PAYMENT_ID_USED")
	errExpired        = errors.New("TX_EXPIRED")
	errExpiryTooLate  = errors.New("TX_EXPIRY_TOO_LATE")
	errWitnessKey     = errors.New("TX_WITNESS_KEY")
	errSignature      = errors.New("TX_SIGNATURE")
	errConflict       = errors.New("TX_CONFLICT")
	errFull           = errors.New("MEMPOOL_FULL")
)

var (
	le = binary.LittleEndian

	txDomain        = domain("TIME/tx/1")
	signatureDomain = domain("TIME/tx-sig/1")

	// TimeCoin's rule: canonical points, none of small order, and the cofactorless equation.
	signatureRule = &ed25519.Options{Verify: &ed25519.VerifyOptions{CofactorlessVerify: true}}
)

type (
	hash    = [32]byte
	address = [20]byte
	// outPoint is a txid and a little-endian index, as in a transaction.
	outPoint [outPointBytes]byte
)

// utxo is an unspent output.
type utxo struct {
	point   outPoint
	value   uint64
	address address
	height  uint64
}

// payment holds slices of the transaction's bytes.
type payment struct {
	bytes      []byte
	inputs     []byte
	outputs    []byte
	witnesses  []byte
	txid       hash
	outputsSum uint64
	// terms is nil in version 1. In version 2, each witness begins with its kind.
	terms       *terms
	witnessStep int
}

func domain(name string) (padded [16]byte) {
	copy(padded[:], name)
	return padded
}

func pointOf(txid hash, index int) (point outPoint) {
	copy(point[:], txid[:])
	le.PutUint32(point[len(txid):], uint32(index))
	return point
}

func (p *payment) inputCount() int  { return len(p.inputs) / outPointBytes }
func (p *payment) outputCount() int { return len(p.outputs) / outputBytes }

func (p *payment) witnessCount() int { return len(p.witnesses) / p.witnessStep }

func (p *payment) input(index int) outPoint { return outPoint(p.inputs[index*outPointBytes:]) }

func (p *payment) output(index int, height uint64) utxo {
	output := p.outputs[index*outputBytes:]
	return utxo{pointOf(p.txid, index), le.Uint64(output), address(output[8:]), height}
}

func (p *payment) witness(index int) (publicKey, signature []byte) {
	witness := p.witnesses[(index+1)*p.witnessStep-witnessBytes:][:witnessBytes]
	return witness[:ed25519.PublicKeySize], witness[ed25519.PublicKeySize:]
}

// parsePayment applies every rule that needs neither the state nor a signature.
func parsePayment(tx []byte) (*payment, error) {
	if len(tx) > maxTxBytes {
		return nil, errTooLarge
	}
	if len(tx) < txHeadBytes+bodyHeadBytes || le.Uint32(tx) != txHeadBytes {
		return nil, errMalformed
	}
	bodyEnd := le.Uint32(tx[4:])
	if bodyEnd < txHeadBytes+bodyHeadBytes || bodyEnd > uint32(len(tx)) {
		return nil, errMalformed
	}
	body := tx[txHeadBytes:bodyEnd]
	inputsAt, outputsAt, payloadAt := le.Uint32(body[2:]), le.Uint32(body[6:]), le.Uint32(body[10:])
	version, headBytes, witnessStep, payloadEnd := uint16(1), uint32(bodyHeadBytes), witnessBytes, uint32(len(body))
	if inputsAt == termsBodyHeadBytes && len(body) >= termsBodyHeadBytes {
		version, headBytes, witnessStep, payloadEnd = 2, termsBodyHeadBytes, 1+witnessBytes, le.Uint32(body[14:])
	}
	if inputsAt != headBytes || !slices.IsSorted([]uint32{inputsAt, outputsAt, payloadAt, payloadEnd, uint32(len(body))}) {
		return nil, errMalformed
	}
	p := &payment{
		bytes:       tx,
		inputs:      body[inputsAt:outputsAt],
		outputs:     body[outputsAt:payloadAt],
		witnesses:   tx[bodyEnd:],
		witnessStep: witnessStep,
	}
	if version == 2 {
		p.terms = termsIn(body)
	}
	references := body[payloadEnd:]
	switch {
	case len(p.inputs)%outPointBytes != 0, len(p.outputs)%outputBytes != 0, len(p.witnesses)%witnessStep != 0,
		len(references)%referenceBytes != 0, p.hasUnknownWitness():
		return nil, errMalformed
	case le.Uint16(body) != version:
		return nil, errVersion
	case p.inputCount() < 1, p.inputCount() > maxInputs, p.outputCount() < 1, p.outputCount() > maxOutputs,
		!areReferencesInOrder(references, p.outputCount()):
		return nil, errStructure
	case payloadAt < payloadEnd:
		return nil, errPayload
	case p.terms == nil && p.witnessCount() != p.inputCount():
		return nil, errWitnessCount
	case p.hasDuplicateInput():
		return nil, errDuplicateInput
	}
	if err := p.sumOutputs(); err != nil {
		return nil, err
	}
	hasher := sha256.New()
	hasher.Write(txDomain[:])
	hasher.Write(body)
	hasher.Sum(p.txid[:0])
	return p, nil
}

func (p *payment) hasUnknownWitness() bool {
	for index := range p.witnessCount() {
		if p.terms != nil && p.witnesses[index*p.witnessStep] != ed25519Witness {
			return true
		}
	}
	return false
}

func (p *payment) hasDuplicateInput() bool {
	if p.inputCount() == 1 {
		return false
	}
	distinct := make(map[outPoint]struct{}, p.inputCount())
	for index := range p.inputCount() {
		distinct[p.input(index)] = struct{}{}
	}
	return len(distinct) < p.inputCount()
}

func (p *payment) sumOutputs() error {
	for index := range p.outputCount() {
		value := le.Uint64(p.outputs[index*outputBytes:])
		if value < dust {
			return errDust
		}
		var carry uint64
		if p.outputsSum, carry = bits.Add64(p.outputsSum, value, 0); carry != 0 {
			return errOverflow
		}
	}
	return nil
}

// requiredFee charges for the size in version 1, and for the growth of the state.
func (p *payment) requiredFee() uint64 {
	inputs, outputs := p.inputCount(), p.outputCount()
	size := txHeadBytes + bodyHeadBytes + inputs*(outPointBytes+witnessBytes) + outputs*outputBytes
	weight := max(feeUnitBytes, size+feeUnitBytes*(outputs-inputs-1))
	return uint64((minFee*weight + feeUnitBytes - 1) / feeUnitBytes)
}

// checkSpend checks the fee and the signers, given the outputs that the inputs name.
func (p *payment) checkSpend(spent []utxo) error {
	var sum, carry uint64
	for _, output := range spent {
		if sum, carry = bits.Add64(sum, output.value, 0); carry != 0 {
			return errOverflow
		}
	}
	signers := p.signers(spent)
	switch fee := sum - p.outputsSum; {
	case sum < p.outputsSum:
		return errInsufficient
	case p.terms != nil && p.terms.fee != fee:
		return errFeeMismatch
	case fee < p.requiredFee():
		return errFeeTooLow
	case p.witnessCount() != len(signers):
		return errWitnessCount
	}
	for index, signer := range signers {
		publicKey, _ := p.witness(index)
		if keyHash := sha256.Sum256(publicKey); address(keyHash[:]) != signer {
			return errWitnessKey
		}
	}
	return nil
}

func (p *payment) signBytes(genesisHash hash) []byte {
	message := make([]byte, 0, len(signatureDomain)+2*len(genesisHash))
	return append(append(append(message, signatureDomain[:]...), genesisHash[:]...), p.txid[:]...)
}

func (p *payment) checkSignatures(genesisHash hash) error {
	message := p.signBytes(genesisHash)
	for index := range p.witnessCount() {
		if publicKey, signature := p.witness(index); !verifySignature(publicKey, message, signature) {
			return errSignature
		}
	}
	return nil
}

func verifySignature(publicKey, message, signature []byte) bool {
	return ed25519.VerifyWithOptions(publicKey, message, signature, signatureRule)
}
