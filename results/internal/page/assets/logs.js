// The filters of the log view. Without this script the view shows all of its rows.
(function () {
  var form = document.getElementById("log-form");
  if (!form) return;
  var view = document.getElementById("log-view"), rows = Array.from(view.children);
  var status = document.getElementById("log-status"), command = document.getElementById("log-command");
  var base = command.textContent, f = form.elements;
  function quote(word) { return /^[\w.,:\/+=@%-]+$/.test(word) ? word : "'" + word.replace(/'/g, "'\\''") + "'"; }
  function claim() { return f.claim ? f.claim.selectedOptions[0] : null; }
  function setWindow(from, to) { f.from.value = from; f.to.value = to; }

  // A gap lasts until the next row of its node's log.
  var open = {};
  rows.forEach(function (row) {
    var kind = row.className, node = row.dataset.nodes;
    row.from = row.until = row.dataset.at === "" ? NaN : Number(row.dataset.at);
    if (kind !== "l-log" && kind !== "l-gap") return;
    if (open[node]) open[node].until = row.from;
    open[node] = kind === "l-gap" ? row : null;
    if (open[node]) row.until = Infinity;
  });

  function apply() {
    var from = f.from.value === "" ? -Infinity : Number(f.from.value), to = f.to.value === "" ? Infinity : Number(f.to.value);
    var checked = Array.from(form.querySelectorAll("input[name=node]:checked"));
    var nodes = checked.flatMap(function (box) { return box.dataset.nodes.split(" "); });
    var chosen = claim(), pattern = null, logs = 0, gaps = 0;
    try {
      if (f.grep.value) pattern = new RegExp(f.grep.value.replace(/^\(\?i\)/, ""), f.grep.value.startsWith("(?i)") ? "im" : "m");
    } catch (e) {
      status.textContent = e.message;
      return;
    }
    rows.forEach(function (row) {
      var d = row.dataset, log = row.className === "l-log";
      row.hidden = row.until < from || row.from > to ||
        Boolean(d.claim) && d.claim !== chosen.value ||
        nodes.length > 0 && Boolean(d.nodes) && !d.nodes.split(" ").some(function (n) { return nodes.includes(n); }) ||
        log && pattern !== null && !pattern.test(row.lastChild.textContent);
      if (!row.hidden && log) logs++;
      if (!row.hidden && row.className === "l-gap") gaps++;
    });
    var whole = from === -Infinity && to === Infinity;
    var usual = chosen && chosen.dataset.from === f.from.value && chosen.dataset.to === f.to.value;
    status.textContent = logs.toLocaleString("en") + (logs === 1 ? " log entry" : " log entries") +
      (whole ? " in the whole run" : usual ? " " + chosen.dataset.why : " in this window") +
      (gaps ? "; more are omitted from this page." : ".");
    var words = [];
    if (chosen && (chosen.index > 0 || usual && pattern && !whole)) words.push("--claims", chosen.value);
    if (whole && chosen) words.push("--all");
    if (!usual && f.from.value !== "") words.push("--from", f.from.value);
    if (!usual && f.to.value !== "") words.push("--to", f.to.value);
    if (checked.length) words.push("--node", checked.map(function (box) { return box.value; }).join(","));
    if (pattern) words.push("--grep", f.grep.value);
    command.textContent = [base].concat(words.map(quote)).join(" ");
  }

  function center(row) { view.scrollTop = row.offsetTop - view.clientHeight * 0.7; }

  // Shows the default window of the chosen claim, at its last step or its crash.
  function showClaim() {
    if (claim()) setWindow(claim().dataset.from, claim().dataset.to);
    apply();
    var marks = view.querySelectorAll("[data-claim]:not([hidden])");
    if (!marks.length) marks = view.querySelectorAll(".l-crash:not([hidden])");
    if (marks.length) center(marks[marks.length - 1]);
  }

  // Follows a link to a step (log-1-2), or to a violation (log-1).
  function follow(hash) {
    var link = /^#log-(\d+)(-\d+)?$/.exec(hash);
    if (!link || !f.claim || !f.claim.options[link[1] - 1]) return false;
    f.claim.selectedIndex = link[1] - 1;
    showClaim();
    var row = link[2] && document.getElementById(hash.slice(1));
    if (row && row.hidden) {
      setWindow("", "");
      apply();
    }
    rows.forEach(function (r) { r.toggleAttribute("aria-current", false); });
    if (row) {
      row.setAttribute("aria-current", "true");
      center(row);
    }
    document.getElementById("logs").scrollIntoView();
    view.focus({ preventScroll: true });
    return true;
  }

  form.hidden = false;
  form.addEventListener("submit", function (e) { e.preventDefault(); });
  form.addEventListener("input", function (e) { if (e.target === f.claim) showClaim(); else apply(); });
  f.all.addEventListener("click", function () { setWindow("", ""); apply(); });
  document.addEventListener("click", function (e) {
    var a = e.target.closest("a[href^='#log-']");
    if (!a || e.ctrlKey || e.metaKey || e.shiftKey) return;
    e.preventDefault();
    history.pushState(null, "", a.hash); // before scrolling, so that Back returns to the step
    follow(a.hash);
  });
  showClaim();
  addEventListener("load", function () { follow(location.hash); });
  addEventListener("hashchange", function () { follow(location.hash); });
})();
