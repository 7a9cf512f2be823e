// Package plot provides the drawing primitives of all pictures. A [Scale] maps time to coordinates and
// has axis ticks, a [Frame] surrounds a picture, a [Chart] adds a value axis, a [Path] is an SVG line,
// and [Style] is the style sheet.
package plot

import (
	"math"
	"slices"
	"strconv"
	"time"

	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// The horizontal layout of all pictures, in SVG user units (points).
const (
	Width = 1160.0
	Left  = 92.0 // room for labels
	Right = 1146.0
)

// Round1 keeps one decimal: a tenth of a point is finer than any screen.
func Round1(x float64) float64 { return math.Round(x*10) / 10 }

// Segment maps a time interval to a range of x coordinates.
type Segment struct {
	From, To int64
	X0, X1   float64
}

// Scale maps time to x coordinates. The time between segments is omitted.
type Scale []Segment

// NewScale lays out sorted, disjoint time intervals between x0 and x1, at one scale and separated by gap.
func NewScale(stretches [][2]int64, x0, x1, gap float64) Scale {
	var total float64
	for _, s := range stretches {
		total += float64(s[1] - s[0])
	}
	perNano := (x1 - x0 - gap*float64(len(stretches)-1)) / max(1, total)
	out := make(Scale, 0, len(stretches))
	for _, s := range stretches {
		w := float64(s[1]-s[0]) * perNano
		out = append(out, Segment{s[0], s[1], x0, x0 + w})
		x0 += w + gap
	}
	return out
}

// X returns the coordinate of a time, clamped to the ends of the scale.
func (s Scale) X(t int64) float64 {
	for i, g := range s {
		if t < g.From {
			if i == 0 {
				return g.X0
			}
			// Interpolate across the gap.
			p := s[i-1]
			return p.X1 + (g.X0-p.X1)*float64(t-p.To)/float64(g.From-p.To)
		}
		if t <= g.To {
			return g.X0 + (g.X1-g.X0)*float64(t-g.From)/max(1, float64(g.To-g.From))
		}
	}
	return s[len(s)-1].X1
}

// Shows reports whether [from, to] overlaps a segment.
func (s Scale) Shows(from, to int64) bool {
	return slices.ContainsFunc(s, func(g Segment) bool { return from <= g.To && to >= g.From })
}

// Tick is a mark of an axis.
type Tick struct {
	At    float64
	Label string
}

// TimeTicks returns ticks at round times, roughly the given number of points apart. Only the first label has the unit.
func (s Scale) TimeTicks(apart float64) []Tick {
	var out []Tick
	free := math.Inf(-1) // where there is room for the next label
	for _, g := range s {
		if g.X1-g.X0 < 1 {
			continue
		}
		step := RoundUp(float64(g.To-g.From) * apart / (g.X1 - g.X0))
		decimals := max(0, 9-int(math.Floor(math.Log10(step)+1e-9)))
		for i := math.Ceil(float64(g.From) / step); i*step <= float64(g.To); i++ {
			t := int64(i * step)
			tick := Tick{Round1(s.X(t)), textfmt.Seconds(t, min(9, decimals))}
			if len(out) == 0 {
				tick.Label += " s"
			}
			if wide := Wide(tick.Label); tick.At-wide/2 < free {
				tick.Label = ""
			} else {
				free = tick.At + wide/2
			}
			out = append(out, tick)
		}
	}
	return out
}

// RoundUp is the least of 1, 2, 5, 10, 20, … that is not below x.
func RoundUp(x float64) float64 {
	if !(x > 1) {
		return 1
	}
	ten := math.Pow(10, math.Floor(math.Log10(x)))
	for _, m := range []float64{1, 2, 5} {
		if m*ten >= x*(1-1e-9) {
			return m * ten
		}
	}
	return 10 * ten
}

// Path builds the d attribute of an SVG path.
type Path struct{ b []byte }

// To appends a command of SVG, M or L, with its point.
func (p *Path) To(command byte, x, y float64) {
	p.b = append(p.b, command)
	p.b = strconv.AppendFloat(p.b, x, 'f', 1, 64)
	p.b = append(p.b, ' ')
	p.b = strconv.AppendFloat(p.b, y, 'f', 1, 64)
}

// Close closes the current subpath.
func (p *Path) Close() { p.b = append(p.b, 'Z') }

func (p *Path) String() string { return string(p.b) }

// Frame is the size of a picture and its time axis.
type Frame struct {
	Width, Height float64
	Left, Right   float64 // ends of the axis
	AxisY         float64
	Ticks         []Tick
	Description   string // what the picture shows, in words
}

// NewFrame returns a frame as wide as the paper.
func NewFrame() Frame { return Frame{Width: Width, Left: Left, Right: Right} }

// Chart is the frame of one chart.
type Chart struct {
	Left, Right, Top, Bottom float64
	Ticks                    []Tick // At is y
	Title                    string
	Empty                    string // why the chart has no data; "" if it has some
}

// CenterX and CenterY return the position of a centered note.
func (c Chart) CenterX() float64 { return Round1((c.Left + c.Right) / 2) }
func (c Chart) CenterY() float64 { return Round1((c.Top+c.Bottom)/2 + 4) }

// Linear adds an axis from 0 to a round number not below most, with roughly the given number of ticks. It returns the
// mapping from values to y coordinates.
func (c *Chart) Linear(most, ticks float64) (y func(value float64) float64) {
	step := RoundUp(most / ticks)
	top := max(1, math.Ceil(most/step)) * step
	height := c.Bottom - c.Top
	y = func(value float64) float64 { return c.Bottom - value/top*height }
	for v := 0.0; v <= top+step/2; v += step {
		c.Ticks = append(c.Ticks, Tick{Round1(y(v)), textfmt.Count(int(v))})
	}
	return y
}

// Decades adds a logarithmic axis from 10^low to 10^high nanoseconds, and returns the mapping from durations to y
// coordinates.
func (c *Chart) Decades(low, high int) (y func(ns int64) float64) {
	height := c.Bottom - c.Top
	y = func(ns int64) float64 {
		return c.Bottom - (math.Log10(float64(max(1, ns)))-float64(low))/float64(high-low)*height
	}
	for d := low; d <= high; d++ {
		ns := int64(math.Pow(10, float64(d)))
		c.Ticks = append(c.Ticks, Tick{Round1(y(ns)), textfmt.Span(time.Duration(ns))})
	}
	return y
}

// Wide estimates the width of a text in points.
func Wide(text string) float64 { return float64(len([]rune(text))) * 6.4 }

// Bold is like [Wide] for bold text.
func Bold(text string) float64 { return 1.15 * Wide(text) }

// Fit returns the text if it fits the given width in bold and with a margin, and otherwise "".
func Fit(text string, points float64) string {
	if Bold(text)+8 > points {
		return ""
	}
	return text
}

// Room tracks the occupied areas of a picture, so that labels do not overlap.
type Room struct{ taken [][4]float64 }

// Take reserves a rectangle if it is entirely free, and reports whether it was.
func (r *Room) Take(x, y, wide, high float64) bool {
	for _, b := range r.taken {
		if x < b[2] && b[0] < x+wide && y < b[3] && b[1] < y+high {
			return false
		}
	}
	r.taken = append(r.taken, [4]float64{x, y, x + wide, y + high})
	return true
}
