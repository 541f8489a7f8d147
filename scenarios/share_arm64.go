package scenarios

const similarComment, otherSimilarComment = similarOnARM64, similarOnAMD64
