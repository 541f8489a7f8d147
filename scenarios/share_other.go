//go:build !arm64

package scenarios

const similarComment, otherSimilarComment = similarOnAMD64, similarOnARM64
