package sessions

import (
	"testing"
	"time"
)

func ConcurrentTable(*testing.T) *Table { return New(time.Hour) }
