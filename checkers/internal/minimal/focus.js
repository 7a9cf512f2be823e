// focusOn names Porcupine's lanes after their clients, keeps the names in sight, and scrolls to the violation,
// whose operations are the first annotations.
function focusOn(processes, operations) {
  const svg = document.querySelector("#canvas svg");
  const labels = svg.querySelectorAll(".bg ~ text");
  const names = svg.appendChild(document.createElementNS(svg.namespaceURI, "g"));
  svg.style.overflow = document.querySelector("#legend svg").style.overflow = "visible";
  names.append(...labels);
  processes.forEach((process, lane) => { labels[lane].textContent = "client " + process; });
  const box = names.getBBox();
  svg.style.marginLeft = Math.max(0, -box.x) + "px";
  names.insertAdjacentHTML("afterbegin",
    `<rect x="${box.x - 40}" width="${box.width + 48}" height="100%" fill="white"/>`);
  const follow = () => names.setAttribute("transform", `translate(${scrollX})`);
  addEventListener("scroll", follow);

  const boxes = [...svg.querySelectorAll(".client-annotation-rect")].slice(0, operations)
    .map((r) => r.getBoundingClientRect());
  if (boxes.length === 0) return;
  const last = boxes.reduce((a, b) => (b.left >= a.left ? b : a));
  // Porcupine marks where no order is valid, which can precede the last operation.
  const invalid = [...svg.querySelectorAll("g:not(.hidden) > .linearization-invalid.linearization-point")]
    .map((p) => p.getBoundingClientRect()).find((p) => boxes.some((b) => b.left - 5 <= p.left && p.left <= b.right));
  const { left, top } = invalid || last;
  const { clientWidth, clientHeight } = document.documentElement;
  // That place goes to the right, which leaves room for the operations that it contradicts.
  scrollBy(left + Math.max(160, clientWidth / 4) - clientWidth, Math.min(last.bottom + 40 - clientHeight, top - 60));
  follow();
}
