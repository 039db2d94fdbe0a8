#!/usr/bin/env python3
"""Draws the pictures of the demo's sample posts into Sources/Social/WebResources/Sample. It needs `vips`, from libvips-tools."""

import math
import random
import subprocess
import tempfile
from collections.abc import Callable, Iterator
from pathlib import Path

FOLDER = Path(__file__).resolve().parents[2] / "Sources/Social/WebResources/Sample"
WIDTH, HEIGHT = 1200, 675
# The SVG elements of a picture, from the back to the front.
Shapes = Iterator[str]


def box(x: float, y: float, width: float, height: float, color: str, opacity: float = 1, radius: float = 0) -> str:
    return f'<rect x="{x}" y="{y}" width="{width}" height="{height}" rx="{radius}" fill="{color}" opacity="{opacity}"/>'


def oval(x: float, y: float, width: float, height: float, color: str, opacity: float = 1, degrees: float = 0) -> str:
    """An ellipse around (x, y). `width` and `height` are its radii."""
    return f'<ellipse rx="{width}" ry="{height}" fill="{color}" opacity="{opacity}" transform="translate({x} {y}) rotate({degrees})"/>'


def shape(path: str, color: str, opacity: float = 1) -> str:
    return f'<path d="{path}" fill="{color}" opacity="{opacity}"/>'


def line(path: str, color: str, width: float) -> str:
    return f'<path d="{path}" fill="none" stroke="{color}" stroke-width="{width}" stroke-linecap="round"/>'


def sky(*colors: str) -> str:
    """A background that blends the colours from top to bottom."""
    stops = "".join(f'<stop offset="{place / (len(colors) - 1)}" stop-color="{color}"/>' for place, color in enumerate(colors))
    return f'<linearGradient id="sky" x2="0" y2="1">{stops}</linearGradient>' + box(0, 0, WIDTH, HEIGHT, "url(#sky)")


def starlings(dice: random.Random) -> Shapes:
    yield sky("#3d5a87", "#9a86a8", "#f0a884", "#ffd9a0", "#e89a72")
    yield oval(900, 515, 130, 130, "#fff0c4", 0.2) + oval(900, 515, 58, 58, "#fff3cf")
    yield shape("M0 520Q150 485 330 515T720 520T1200 512V550H0Z", "#6b5273")
    yield box(0, 545, WIDTH, 130, "#c9877a")
    for row in range(9):
        yield oval(900 + dice.uniform(-18, 18), 555 + row * 12, 70 - row * 6, 2.5, "#ffe7b8", 0.8)
    for _ in range(4200):
        # The flock is a ribbon that twists, so it is densest where it is narrow.
        along = dice.betavariate(1.7, 1.7)
        width = 12 + 105 * abs(math.sin(along * 5.6 - 0.1)) * math.sin(along * math.pi) ** 0.7
        x = 90 + along * 1020 + dice.gauss(0, 10)
        y = 250 - 80 * math.sin(along * 7.5 - 0.6) + width * (2 * dice.betavariate(1.4, 2.4) - 0.8) + dice.gauss(0, 5)
        wing = dice.uniform(1.6, 3.2)
        yield line(f"M{x - wing} {y - dice.uniform(0, wing)}L{x} {y}L{x + wing} {y - dice.uniform(0, wing)}", "#1d1a2e", 1.3)
    for _ in range(260):
        x, lean = dice.uniform(-20, WIDTH), dice.uniform(-8, 34)
        top = HEIGHT - dice.uniform(30, 70 + 150 * abs(x / WIDTH - 0.68) ** 1.2)
        yield line(f"M{x} {HEIGHT}Q{x} {top + 40} {x + lean} {top}", "#241c30", 2) + oval(x + lean, top, 3.2, 13, "#241c30", 1, lean)


def cat(dice: random.Random) -> Shapes:
    yield sky("#8fc3d9", "#d6ebe4", "#fbeccb")
    for left in range(150, 1050, 95):
        yield box(left, dice.uniform(330, 430), 88, 240, dice.choice(["#a9c4cb", "#b9cdd0", "#9db8c4"]))
    yield oval(390, 170, 85, 24, "#fff", 0.85) + oval(430, 148, 52, 26, "#fff", 0.85)
    yield shape("M0 0H1200V675H0ZM170 50V540H1030V50Z", "#e9c9a0")
    yield line("M170 50H1030V540H170ZM600 50V540", "#fffaf0", 20) + box(110, 540, 980, 34, "#fffaf0", radius=8)
    yield box(130, 574, 940, 14, "#000", 0.1)
    yield line("M850 525C960 540 950 620 885 632", "#2b2a33", 26)
    yield shape("M690 542C660 450 715 390 735 335H835C880 400 905 480 872 542Z", "#2b2a33")
    yield oval(780, 300, 76, 64, "#2b2a33") + shape("M708 282L712 200L768 242ZM852 282L848 200L792 242Z", "#2b2a33")
    yield shape("M755 368Q780 470 805 368Q780 380 755 368Z", "#fffaf0")
    for side in (-1, 1):
        yield oval(780 + side * 30, 296, 15, 11, "#f3c94e") + oval(780 + side * 30 - 4, 296, 4, 10, "#2b2a33")
        yield line(f"M{780 + side * 34} 326l{side * 70} -8M{780 + side * 34} 334l{side * 66} 12", "#fffaf0", 2)
        yield oval(780 + side * 28, 536, 22, 11, "#fffaf0")
    yield shape("M771 318H789L780 329Z", "#e99a9a")
    yield box(270, 345, 290, 185, "#39424e", radius=10) + box(245, 526, 340, 15, "#aeb6bf", radius=7)
    for place, color in enumerate(["#e58f6b", "#6fb3a8", "#c9a3d4", "#ecc96b"]):
        x, y = 282 + place % 2 * 136, 357 + place // 2 * 82
        yield box(x, y, 130, 76, color) + oval(x + 65, y + 30, 16, 17, "#39424e")
        yield shape(f"M{x + 33} {y + 76}a32 26 0 0 1 64 0Z", "#39424e")


def bread(dice: random.Random) -> Shapes:
    yield sky("#2f5d62", "#27494e")
    yield box(150, 112, 900, 480, "#000", 0.2, 46) + box(140, 96, 900, 480, "#dfb47e", radius=46) + oval(190, 336, 17, 17, "#2b5358")
    for row in range(130, 570, 42):
        yield line(f"M230 {row}q200 {dice.uniform(-14, 14)} 390 0t390 0", "#d3a56d", 2)
    yield oval(482, 350, 205, 190, "#000", 0.2) + oval(470, 334, 205, 190, "#6b3a1e") + oval(464, 326, 184, 168, "#8a4f28")
    for _ in range(1500):
        angle, distance = dice.uniform(0, math.tau), 165 * dice.random() ** 0.65
        size = dice.uniform(1, 4)
        yield oval(464 + distance * math.cos(angle), 324 + 0.92 * distance * math.sin(angle), size, size, "#f6ead6", 0.45)
    for step in (-1, 0, 1):
        x, y, length = 464 + step * 62, 326 + step * 42, 142 - abs(step) * 28
        yield oval(x, y, length, 17, "#5a2f17", 1, -56) + oval(x + 2, y + 2, length - 8, 10, "#dca55e", 1, -56)
    for x, y in ((780, 290), (880, 390)):
        yield oval(x + 7, y + 9, 82, 140, "#000", 0.18, 14) + oval(x, y, 82, 140, "#6b3a1e", 1, 14) + oval(x, y, 71, 128, "#c9a073", 1, 14)
        for _ in range(60):
            angle, distance = dice.uniform(0, math.tau), dice.random() ** 0.5
            yield oval(x + 52 * distance * math.cos(angle), y + 108 * distance * math.sin(angle), dice.uniform(1.5, 5), 3, "#9d744a")
    yield box(858, 362, 52, 46, "#fbe49a", radius=9)


def moon(dice: random.Random) -> Shapes:
    yield sky("#0b1230", "#1b2a57", "#4a4a7d")
    for _ in range(240):
        size = dice.uniform(0.6, 2)
        yield oval(dice.uniform(0, WIDTH), dice.uniform(0, 540), size, size, "#fff", dice.uniform(0.3, 1))
    yield oval(820, 220, 175, 175, "#f5efd8", 0.06) + oval(820, 220, 140, 140, "#f5efd8")
    for x, y, size in ((-30, -60, 34), (45, -35, 42), (70, 45, 22), (-10, 30, 16), (5, 92, 19), (-62, 48, 13), (20, -105, 11)):
        yield oval(820 + x, 220 + y, size, size * 0.9, "#d6ceb2")
    yield shape("M820 80A140 140 0 0 0 820 360A78 140 0 0 1 820 80Z", "#16214a", 0.88)
    for left in range(0, WIDTH, 100):
        top = dice.uniform(500, 570)
        yield shape(f"M{left} 675V{top}l50 -34l52 34V675Z", "#121731")
        yield box(left + dice.choice([20, 60]), top + 18, 16, 22, dice.choice(["#f7cf74", "#f7cf74", "#232a4d"]))
    yield box(0, 625, WIDTH, 50, "#070a19") + line("M330 450L260 630M330 450L400 630M330 450V630", "#070a19", 10)
    yield line("M235 478L300 450", "#c9cfdf", 16) + line("M290 454L460 381", "#e6e9f2", 42) + line("M455 383L474 375", "#c58b46", 50)


def harbour(dice: random.Random) -> Shapes:
    yield sky("#b9c7cd", "#e9ebe6", "#dde3e1", "#8fa9b1")
    yield oval(420, 190, 52, 52, "#fffdf2", 0.8)
    for x, size, opacity in ((150, 0.8, 0.14), (330, 1.1, 0.22), (560, 0.6, 0.1)):
        boat = shape("M-70 0H80L55 26H-55ZM-2 0V-150H2V0ZM-40 0V-24H-8V0Z", "#3c5560", opacity)
        yield f'<g transform="translate({x} {395 + size * 25}) scale({size})">{boat}</g>'
    for _ in range(70):
        yield oval(dice.uniform(0, WIDTH), dice.uniform(470, HEIGHT), dice.uniform(20, 90), 1.6, "#f2f5f2", 0.4)
    yield shape("M740 455H1200V520H722Z", "#4d6269") + shape("M722 520H1200V560H745Z", "#4d6269", 0.25)
    yield shape("M812 455L826 235H874L888 455Z", "#c2503f") + shape("M817 375L821 315H879L883 375Z", "#f6f3ea")
    yield oval(850, 210, 70, 70, "#ffe9a8", 0.35) + box(832, 192, 36, 36, "#ffe08a") + box(814, 226, 72, 10, "#33454c")
    yield shape("M824 193L850 165L876 193Z", "#33454c")
    for x, y in ((590, 250), (650, 215)):
        yield line(f"M{x - 18} {y - 4}q10 -8 18 4q8 -12 18 -4", "#6c8088", 3)


def save(draw: Callable[[random.Random], Shapes]) -> None:
    shapes = "".join(draw(random.Random(1)))
    with tempfile.NamedTemporaryFile("w", suffix=".svg") as file:
        file.write(f'<svg xmlns="http://www.w3.org/2000/svg" width="{WIDTH}" height="{HEIGHT}">{shapes}</svg>')
        file.flush()
        subprocess.run(
            ["vips", "jpegsave", file.name, FOLDER / f"{draw.__name__}.jpg", "--Q=80", "--strip", "--optimize-coding"], check=True
        )


if __name__ == "__main__":
    for picture in (starlings, cat, bread, moon, harbour):
        save(picture)
