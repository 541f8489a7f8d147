package symbols

// This file reads the section .eh_frame of amd64, which stripped files have too. See "Call Frame Information" in DWARF 5.

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"slices"
	"strings"

	"raftsim/internal/engine/abi"
)

// extent is a range of addresses.
type extent struct{ from, to uint64 }

func (e extent) compare(pc uint64) int {
	if e.from <= pc && pc < e.to {
		return 0
	}
	return cmp.Compare(e.from, pc)
}

// description is an FDE: the instructions that describe the frame of one function.
type description struct {
	extent
	common, own cursor
}

// cursor has the unread bytes. Beyond their end, it reads zeros.
type cursor []byte

func (c *cursor) take(n uint64) cursor {
	taken := (*c)[:min(n, uint64(len(*c)))]
	*c = (*c)[len(taken):]
	return taken
}

func (c *cursor) fixed(size uint64) uint64 {
	var word [8]byte
	copy(word[:], c.take(size))
	return le.Uint64(word[:])
}

func (c *cursor) unsigned() uint64 {
	value, n := binary.Uvarint(*c)
	c.take(uint64(max(n, 1)))
	return value
}

func (c *cursor) signed() int64 {
	before := len(*c)
	value := int64(c.unsigned())
	unused := max(64-7*(before-len(*c)), 0)
	return value << unused >> unused
}

// readDescriptions reads a section that begins at an address. The result is sorted.
func readDescriptions(section []byte, address uint64) (all []description) {
	const fieldSize = 4
	commons := map[uint64]cursor{}
	for rest := cursor(section); len(rest) > 0; {
		at := uint64(len(section) - len(rest))
		entry := rest.take(rest.fixed(fieldSize))
		if back := entry.fixed(fieldSize); back == 0 {
			commons[at] = readCommon(entry)
		} else if common := commons[at+fieldSize-back]; common != nil {
			from := address + at + 2*fieldSize + uint64(int32(entry.fixed(fieldSize)))
			to := from + entry.fixed(fieldSize)
			entry.take(entry.unsigned())
			all = append(all, description{extent: extent{from: from, to: to}, common: common, own: entry})
		}
	}
	slices.SortFunc(all, func(a, b description) int { return cmp.Compare(a.from, b.from) })
	return all
}

// These are the numbers of registers in DWARF, and the unit of their positions in a frame.
const registerBP, registerSP, registerPC, slotSize = 6, 7, 16, -8

// readCommon returns the instructions of a CIE. It returns nil for the frame of a signal, and for a form that compilers do not use.
func readCommon(c cursor) cursor {
	const relativeToPC = 0x1b
	c.take(1) // the version
	augmentation := string(c.take(uint64(bytes.IndexByte(c, 0) + 1)))
	isUsual := strings.HasSuffix(augmentation, "R\x00") && c.unsigned() == 1 && c.signed() == slotSize && c.unsigned() == registerPC
	if !isUsual || !bytes.HasSuffix(c.take(c.unsigned()), []byte{relativeToPC}) {
		return nil
	}
	return c
}

// row describes a frame at one address. The caller's SP is the register base plus size.
type row struct {
	base  uint64
	size  int64
	saved [registerPC + 1]int64 // relative to the caller's SP; 0 for an unchanged register
}

// unknown is a base or a position that a rule cannot express.
const unknown = 1

func (r *row) save(register uint64, position int64) {
	if register <= registerPC {
		r.saved[register] = position
	}
}

func (d description) ruleAt(pc uint64) abi.SimRule {
	m := interpreter{pc: d.from, code: slices.Concat(d.common, d.own)}
	for len(m.code) > 0 && m.pc <= pc {
		m.step()
	}
	hasBase := m.base == registerSP || m.base == registerBP
	if !hasBase || m.saved[registerPC] != slotSize || m.saved[registerBP] == unknown {
		return abi.SimRule{}
	}
	return abi.SimRule{Size: int32(m.size), SavedBP: int16(m.saved[registerBP]), FromBP: m.base == registerBP}
}

type interpreter struct {
	row
	pc         uint64
	code       cursor
	remembered []row
}

// step runs one instruction. The comments have the names after DW_CFA_.
func (m *interpreter) step() {
	const operandBits = 0x3f
	c := &m.code
	opcode := c.fixed(1)
	operand := opcode & operandBits
	switch cmp.Or(opcode&^operandBits, opcode) {
	case 0x00: // nop
	case 0x40: // advance_loc
		m.pc += operand
	case 0x02, 0x03, 0x04: // advance_loc1, 2 and 4
		m.pc += c.fixed(1 << (opcode - 2))
	case 0x80: // offset
		m.save(operand, int64(c.unsigned())*slotSize)
	case 0x11: // offset_extended_sf
		m.save(c.unsigned(), c.signed()*slotSize)
	case 0xc0: // restore
		m.save(operand, 0)
	case 0x0a: // remember_state
		m.remembered = append(m.remembered, m.row)
	case 0x0b: // restore_state
		if last := len(m.remembered) - 1; last >= 0 {
			m.row, m.remembered = m.remembered[last], m.remembered[:last]
		}
	case 0x0c: // def_cfa
		m.base, m.size = c.unsigned(), int64(c.unsigned())
	case 0x0d: // def_cfa_register
		m.base = c.unsigned()
	case 0x0e: // def_cfa_offset
		m.size = int64(c.unsigned())
	case 0x10: // expression
		m.save(c.unsigned(), unknown)
		c.take(c.unsigned())
	case 0x2e: // GNU_args_size
		c.unsigned()
	default:
		m.base, m.code = unknown, nil
	}
}
