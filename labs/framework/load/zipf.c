/* zipf.c: rejection-inversion sampling (Hörmann and Derflinger, 1996).
 *
 * Let f(x) = x^-theta, and let F be its integral from 1. Each integer k >= 1 is
 * assigned the interval from F(k - 1/2) to F(k + 1/2). Because f is convex,
 * that interval is at least f(k) wide. We draw a uniform point from the union
 * of the intervals, and accept it only if it lies in the last f(k) of its
 * interval, so k is chosen with a probability proportional to f(k). The
 * interval for k = 1 is trimmed to width f(1) in advance. */
#include "load/zipf.h"

#include "load/fraction.h"

#include <math.h>

/* Computes F(x). expm1 preserves precision when theta is close to 1. */
static double area(double theta, double x)
{
    double rest = 1 - theta;

    return rest == 0 ? log(x) : expm1(rest * log(x)) / rest;
}

/* Computes the inverse of F. */
static double edge(double theta, double area)
{
    double rest = 1 - theta;

    return rest == 0 ? exp(area) : exp(log1p(rest * area) / rest);
}

struct zipf zipf_open(uint64_t count, double theta)
{
    return (struct zipf){
        .count = count,
        .theta = theta,
        .lowest = area(theta, 1.5) - 1,
        .highest = area(theta, (double)count + 0.5),
    };
}

uint64_t zipf_draw(const struct zipf *zipf, struct prng *prng)
{
    double point, x, k;

    do {
        point =
            zipf->lowest + fraction_draw(prng) * (zipf->highest - zipf->lowest);
        x = edge(zipf->theta, point);
        /* Clamp x, which rounding may have made too large or NaN. */
        k = x < (double)zipf->count ? floor(x + 0.5) : (double)zipf->count;
        k = k < 1 ? 1 : k;
    } while (point < area(zipf->theta, k + 0.5) - pow(k, -zipf->theta));
    return (uint64_t)k - 1;
}
