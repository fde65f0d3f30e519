package traps

// NewWorker starts a goroutine that runs tasks.
func NewWorker(tasks <-chan func()) {
	go func() {
		for task := range tasks {
			task()
		}
	}()
}
