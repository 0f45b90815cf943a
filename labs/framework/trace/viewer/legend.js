// legend.js: builds the legend, which explains the symbols in the diagram.

function buildLegend(advice) {
  const mark = (kind) => {
    const drawing = svg("svg", { width: 24, height: 22, viewBox: "-12 -11 24 22" });
    drawing.append(svg("path", { d: shapes[kind][0], class: shapes[kind][1] }));
    return drawing;
  };
  const line = (draw) => {
    const drawing = svg("svg", { width: 66, height: 22, viewBox: "0 0 66 22" });
    draw(drawing);
    return drawing;
  };
  const arrow = (className) =>
    line((d) =>
      d.append(
        svg("path", { class: `arrow ${className}`, d: "M4,5 L56,16" }),
        head(60, 17, 12, "f0"),
      ),
    );
  const items = [
    [arrow("k0"), "a message from sender to receiver, labelled with its kind"],
    [arrow("k0 copy"), "a duplicate created by the network"],
    [
      line((d) => {
        d.append(svg("path", { class: "arrow k0", d: "M2,5 L22,10" }));
        cross(d, 22, 10, "loss");
      }),
      "a lost message, with the reason",
    ],
    [
      line((d) =>
        d.append(
          svg("path", { class: "arrow k0", d: "M4,5 L40,14" }),
          svg("circle", { class: "arrow k0", cx: 43, cy: 15, r: 3.5 }),
        ),
      ),
      "a message still in flight",
    ],
    [html("div", { class: "bar put" }, 'put "b"'), "a client's put, from request to reply"],
    [html("div", { class: "bar get" }, "get"), "a client's get (rounded corners)"],
    [
      html("div", { class: "bar put unknown" }, "put"),
      "the client timed out; the outcome is unknown",
    ],
    [html("div", { class: "bar put involved" }, "put"), "an operation involved in the violation"],
    [
      html("div", { class: "bar put involved missing" }, "put"),
      "the put that a get should have seen",
    ],
    [html("div", { class: "band down" }), "the node is down"],
    [html("div", { class: "band pause" }), "the node is paused"],
    [html("div", { class: "band cut" }), "the node is partitioned from other nodes"],
    [html("div", { class: "band slow" }), "the node is slow"],
    [mark("open"), "the node starts"],
    [mark("crash"), "the node crashes"],
    [mark("wipe"), "the node loses its disk"],
    ["2.1", "a version in lab 2: counter 2, written through node 1"],
    [mark("request"), "a request arrives"],
    [mark("reply"), "the node replies"],
    [mark("recv"), "a message is received"],
    [mark("send"), "a message is sent"],
    [mark("timer"), "a timer is set"],
    [mark("fire"), "the timer fires"],
    [mark("cancel"), "the timer is cancelled"],
    [mark("put"), "the node writes to its store"],
    [mark("sync"), "the node syncs its store"],
    [mark("note"), "a note logged by your code (env_note)"],
    [
      line((d) =>
        d.append(
          svg("path", { class: "alarm", d: alarm, transform: "translate(33,11) scale(.8)" }),
        ),
      ),
      "a rule is broken",
    ],
  ];
  element("legend").append(
    html(
      "p",
      {},
      "Time runs from top to bottom. Each row is one handler call with its effects. " +
        "Unfold gives every event its own row, including boot events, syncs and idle timers. " +
        advice,
    ),
    html(
      "dl",
      {},
      ...items.map(([drawing, text]) =>
        html("div", {}, html("dt", {}, drawing), html("dd", {}, text)),
      ),
    ),
  );
}
