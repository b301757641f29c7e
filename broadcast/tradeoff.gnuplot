# Draws tradeoff.svg. scripts/metrics.py runs this script, and first defines $data, whose columns are
# the solution, its interval in ms, the median stable latency in ms, and the messages per operation.

# The white background keeps the plot legible on a dark page.
set terminal svg size 720,400 font "sans-serif,14" background "white"
set xlabel "Median stable latency (ms)"
set ylabel "Messages per operation"
set xrange [0:1550]
set yrange [0.5:50]
set logscale y
set xtics 200 nomirror
set ytics (0.5, 1, 2, 5, 10, 20, 30) nomirror
set border 3
set key at 1550, 30
set label "Labels show the interval" at 1530, 10 right font ",12"

limit = "#57606a"
set arrow from 0, 30 to 400, 30 nohead dashtype 2 linecolor rgb limit
set arrow from 400, 30 to 400, 0.5 nohead dashtype 2 linecolor rgb limit
set label "Limits of 3d" at 15, 30 offset 0, 0.6 textcolor rgb limit
set arrow from 0, 20 to 1000, 20 nohead dashtype 2 linecolor rgb limit
set arrow from 1000, 20 to 1000, 0.5 nohead dashtype 2 linecolor rgb limit
set label "Limits of 3e" at 415, 20 offset 0, 0.6 textcolor rgb limit

simple = "#bc4c00"
optimized = "#0969da"
messages(solution) = strcol(1) eq solution ? column(4) : NaN
interval(ms) = sprintf("%d ms", ms)
plot $data using 3:(messages("Simple")) with linespoints title "Simple" \
       linewidth 2 pointtype 5 pointsize 0.7 linecolor rgb simple, \
     $data using 3:(messages("Optimized")) with linespoints title "Optimized" \
       linewidth 2 pointtype 7 pointsize 0.7 linecolor rgb optimized, \
     $data using 3:(messages("Simple")):(interval($2)) with labels notitle \
       left offset -0.2, 0.7 font ",12" textcolor rgb simple, \
     $data using 3:(messages("Optimized")):(interval($2)) with labels notitle \
       right offset -0.6, -0.5 font ",12" textcolor rgb optimized
