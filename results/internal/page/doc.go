// Package page writes self-contained HTML pages. [Page] shows a run, [ExplorePage] adds a movable time
// window, and [CompareRuns] shows two runs side by side.
package page
