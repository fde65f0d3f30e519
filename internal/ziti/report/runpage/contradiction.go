package runpage

import (
	"gyre/internal/explain"
	"gyre/internal/report/page"
	"gyre/internal/ziti/report/runreport"
	"gyre/scenarios/play"
)

// operationsShown bounds the operations of a contradiction on a page. Porcupine's picture has them all.
const operationsShown = 20

// contradictionOf returns the operations of a run that are not linearizable, or nil.
func contradictionOf(e runreport.Example) *page.Contradiction {
	h := e.Contradiction()
	if h == nil {
		return nil
	}
	c := &page.Contradiction{
		Subject: h.Name(e.Names), Text: new(e.Report.Verdict(play.Linearizable)).Sentence().What,
		Earlier: max(0, len(h.Ops)-operationsShown), Picture: e.Command + " --linear-html porcupine.html",
	}
	if e.Report.IllegalLifeCycle {
		c.Text = "The terminator is deleted too often: the last change or fault cannot explain all of these deletes."
	}
	for i := c.Earlier; i < len(h.Ops); i++ {
		client, text := h.Describe(i, e.Names)
		c.Operations = append(c.Operations, explain.Step{At: explain.At(h.Ops[i].CallAt), Actor: client, Text: text})
	}
	return c
}
