package main

import (
	"encoding/binary"
	"hash/crc32"
	"os"
)

// journal is a file of records, each after its length and its checksum. The first torn record ends it.
type journal struct {
	name string
	file *os.File // nil before the first replace
}

const headerSize = 8

func (j *journal) read() (records [][]byte) {
	rest, err := os.ReadFile(j.name)
	if !os.IsNotExist(err) {
		check(err)
	}
	for len(rest) > headerSize {
		length, sum := int(binary.BigEndian.Uint32(rest)), binary.BigEndian.Uint32(rest[4:])
		rest = rest[headerSize:]
		if length == 0 || length > len(rest) || crc32.ChecksumIEEE(rest[:length]) != sum {
			break
		}
		records = append(records, rest[:length])
		rest = rest[length:]
	}
	return records
}

func (j *journal) add(record []byte) {
	header := binary.BigEndian.AppendUint32(nil, uint32(len(record)))
	header = binary.BigEndian.AppendUint32(header, crc32.ChecksumIEEE(record))
	must(j.file.Write(append(header, record...)))
}

func (j *journal) sync() { check(j.file.Sync()) }

// replace makes a record the only one. A crash leaves either the old records or this one.
func (j *journal) replace(record []byte) {
	draft := j.name + ".new"
	j.file.Close()
	j.file = must(os.Create(draft))
	j.add(record)
	j.sync()
	check(os.Rename(draft, j.name))
	folder := must(os.Open("."))
	defer folder.Close()
	check(folder.Sync())
}
