package history

// IsFull reports whether the log has had to leave out entries. A nil log has not.
func (l *Log) IsFull() bool { return l != nil && !l.hasRoom() }
