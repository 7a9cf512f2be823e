// focusOn names Porcupine's lanes after their processes, keeps the names in sight, and scrolls to the violation,
// whose operations are the first annotations.
function focusOn(processes, operations) {
  const svg = document.querySelector("#canvas svg");
  const labels = svg.querySelectorAll(".bg ~ text");
  const names = svg.appendChild(document.createElementNS(svg.namespaceURI, "g"));
  svg.style.overflow = "visible";
  names.append(...labels);
  processes.forEach((process, lane) => { labels[lane].textContent = "process " + process; });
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
  const { clientWidth, clientHeight } = document.documentElement;
  // The last operation goes to the right, which leaves room for those that it contradicts.
  scrollBy(last.left + Math.min(last.width, clientWidth / 2) + 40 - clientWidth, last.bottom + 40 - clientHeight);
  follow();
}
