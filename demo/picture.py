"""Draw the demo's output for README.md. After `make demo-down`: make demo | python3 -m demo.picture > docs/img/demo.svg."""

import re
import sys
from html import escape

COLUMNS, WIDTH, HEIGHT, MARGIN = 102, 7.9, 17, 14  # terminal columns; character width, line height and border in pixels
COLOURS = {r" *\$ | {4}": "#7ee787", r" ": "#c9d1d9", r"": "#79c0ff"}  # commands, their output, explanations


def picture(output: str) -> str:
    """Return an SVG of the output. Each line is one element, which wraps as in a terminal."""
    texts, rows = [], 0
    for line in ["$ make demo", *output.splitlines()]:
        colour = next(colour for start, colour in COLOURS.items() if re.match(start, line))
        parts = ""
        for start in range(0, len(line) or 1, COLUMNS):
            rows += 1
            parts += f'<tspan x="{MARGIN}" y="{MARGIN // 2 + rows * HEIGHT}">{escape(line[start : start + COLUMNS])}</tspan>'
        texts.append(f'<text fill="{colour}" xml:space="preserve">{parts}</text>\n')
    size = f'width="{round(COLUMNS * WIDTH) + 2 * MARGIN}" height="{rows * HEIGHT + 2 * MARGIN}"'
    font = 'font-family="Menlo, Consolas, DejaVu Sans Mono, monospace" font-size="13"'
    background = f'<rect {size} rx="6" fill="#0d1117"/>'
    return f'<svg xmlns="http://www.w3.org/2000/svg" {size} {font}>\n{background}\n{"".join(texts)}</svg>'


if __name__ == "__main__":
    print(picture(sys.stdin.read()))
